/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;

/** The step of a shard split at which {@link SplitFault} strikes, and how to see from outside that it has begun. */
enum SplitMoment {
    COPYING("while the files are copied") {
        @Override
        FaultWaits.Condition reachedAsLeader(LocalNode node, Plan plan) {
            var copies = plan.copiers().stream()
                    .map(copier -> copier.data().resolve("split-" + plan.number()))
                    .toList();
            return () -> node == plan.firstLeader() && copies.stream().anyMatch(Files::exists);
        }
    },
    PREPARED("while the shard is stopped and the copies are completed") {
        @Override
        FaultWaits.Condition reachedAsLeader(LocalNode node, Plan plan) throws IOException {
            return logged(node, "Stopping shard " + plan.source() + " to move tenant " + plan.tenant() + " ");
        }
    },
    DONE("while the decision is committed and both shards start") {
        @Override
        FaultWaits.Condition reachedAsLeader(LocalNode node, Plan plan) throws IOException {
            return logged(node, "Moving tenant " + plan.tenant() + " ");
        }
    };

    private final String description;

    SplitMoment(String description) {
        this.description = description;
    }

    /** Returns a condition that holds once the node has reached this step as the leader of the source shard. Must be called before the split begins. */
    abstract FaultWaits.Condition reachedAsLeader(LocalNode node, Plan plan) throws IOException;

    private static FaultWaits.Condition logged(LocalNode node, String text) throws IOException {
        var log = new LogTail(NodeFiles.log(node));
        return () -> log.hasLogged(text);
    }

    String description() {
        return description;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * A split that is about to begin.
     *
     * @param number counts the splits of the cluster, from 1
     * @param copiers the nodes on at least one of which a copy of the files will appear
     */
    record Plan(long number, String tenant, int source, LocalNode firstLeader, List<LocalNode> copiers) {}
}
