/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.NodeNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/**
 * A fault that partitions one node from the other two, which continue to serve. Clients can still reach all three
 * nodes.
 */
final class PartitionFault implements Fault {
    private final FaultTargetRole role;
    private final PartitionDirection cut;
    private final Duration max;

    PartitionFault(FaultTargetRole role, PartitionDirection cut, Duration max) {
        this.role = role;
        this.cut = cut;
        this.max = max;
    }

    @Override
    public String name() {
        return "partition-" + role.label() + cut.suffix;
    }

    @Override
    public String description() {
        return "the " + role.label() + " " + cut.words
                + ", until the other two have served clients without it and for up to " + max.toSeconds() + " s more";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of(FaultPrerequisite.NETWORK);
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var node = role.pickNode(context);
        var longer = context.randomDuration(Duration.ZERO, max);
        context.note(node.label());
        context.markDisruption();
        cut.apply(node.network());
        // Requests that were served before the partition was complete do not prove availability.
        context.markDisruption();
        context.awaitService();
        FaultWaits.require(
                context,
                FaultWaits.RECOVERY_MAX,
                () -> node + " still reports that it is the leader",
                () -> role != FaultTargetRole.LEADER || !node.isLeader(context.shard()));
        FaultWaits.require(
                context,
                FaultWaits.RECOVERY_MAX,
                () -> node + " still reports that it is ready",
                () -> !node.isReady());
        new GatewayCheck(context).requireRefusal(node, "it is cut off from the majority");
        context.pause(longer);
        context.markDisruption();
        node.network().heal();
        context.awaitHealthy();
        new GatewayCheck(context).requireAllServe();
        context.awaitService();
    }

    /** The direction in which packets are dropped. */
    enum PartitionDirection {
        BOTH_WAYS("", "is isolated from the other nodes in both directions") {
            @Override
            void apply(NodeNetwork network) throws IOException {
                network.isolateFromPeers();
            }
        },
        INCOMING("-receives-nothing", "can send to the other nodes but not receive from them") {
            @Override
            void apply(NodeNetwork network) throws IOException {
                network.dropIncoming();
            }
        },
        OUTGOING("-sends-nothing", "can receive from the other nodes but not send to them") {
            @Override
            void apply(NodeNetwork network) throws IOException {
                network.dropOutgoing();
            }
        };

        private final String suffix;
        private final String words;

        PartitionDirection(String suffix, String words) {
            this.suffix = suffix;
            this.words = words;
        }

        abstract void apply(NodeNetwork network) throws IOException;
    }
}
