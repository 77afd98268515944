/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.Need;
import io.quorummq.torture.cluster.NodeNetwork;
import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/**
 * A fault that partitions one node from the other two, which continue to serve. Clients can still reach all three
 * nodes.
 */
final class Partition implements Fault {
    private final Role role;
    private final Cut cut;
    private final Duration max;

    Partition(Role role, Cut cut, Duration max) {
        this.role = role;
        this.cut = cut;
        this.max = max;
    }

    @Override
    public String name() {
        return "partition-" + role.word() + cut.suffix;
    }

    @Override
    public String about() {
        return "the " + role.word() + " " + cut.words
                + ", until the other two have served clients without it and for up to " + max.toSeconds() + " s more";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.NETWORK);
    }

    @Override
    public void strike(Ground ground) throws Exception {
        var node = role.draw(ground);
        var longer = ground.draw(Duration.ZERO, max);
        ground.note(node.label());
        ground.broken();
        cut.make(node.network());
        ground.broken(); // Requests that were served before the partition was complete do not prove availability.
        ground.awaitService();
        Waits.until(
                ground,
                Waits.WHOLE_MAX,
                node + " still reports that it is the leader",
                () -> role != Role.LEADER || !node.isLeader());
        ground.pause(longer);
        ground.broken();
        node.network().heal();
        ground.awaitWhole();
        ground.awaitService();
    }

    /** The direction in which packets are dropped. */
    enum Cut {
        BOTH_WAYS("", "is isolated from the other nodes in both directions") {
            @Override
            void make(NodeNetwork network) throws IOException {
                network.cutOff();
            }
        },
        INCOMING("-receives-nothing", "can send to the other nodes but not receive from them") {
            @Override
            void make(NodeNetwork network) throws IOException {
                network.dropIncoming();
            }
        },
        OUTGOING("-sends-nothing", "can receive from the other nodes but not send to them") {
            @Override
            void make(NodeNetwork network) throws IOException {
                network.dropOutgoing();
            }
        };

        private final String suffix;
        private final String words;

        Cut(String suffix, String words) {
            this.suffix = suffix;
            this.words = words;
        }

        abstract void make(NodeNetwork network) throws IOException;
    }
}
