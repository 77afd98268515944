/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.status;

import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.UnreadableStatus;
import java.util.List;
import java.util.stream.Stream;

/** Adds the unreadable items of the shards that this node leads to the cluster status. */
public record UnreadableItemWarnings(Shards shards) implements NodeService {
    private static final int OBJECTS_MAX = 5;

    @Override
    public List<String> warnings() {
        return shards.all().stream()
                .flatMap(shard -> describe(
                        shard.number(),
                        shard.broker().map(Broker::unreadableItems).orElse(List.of())))
                .toList();
    }

    static Stream<String> describe(int shard, List<UnreadableStatus> items) {
        var omitted = items.stream()
                .skip(OBJECTS_MAX)
                .mapToLong(UnreadableStatus::count)
                .sum();
        return Stream.concat(
                        items.stream().limit(OBJECTS_MAX).map(UnreadableStatus::describe),
                        omitted == 0 ? Stream.empty() : Stream.of(omitted + " more in other queues or objects"))
                .map(text -> UnreadableStatus.WARNING_PREFIX + shard + ": " + text);
    }
}
