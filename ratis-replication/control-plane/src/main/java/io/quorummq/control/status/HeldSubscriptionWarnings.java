/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.status;

import io.quorummq.control.service.NodeService;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.topic.TopicBroker;
import java.util.List;
import java.util.stream.Stream;

/** Adds the held subscriptions of the shards that this node leads to the cluster status. */
public record HeldSubscriptionWarnings(Shards shards) implements NodeService {
    private static final int NAMED_MAX = 5;

    @Override
    public List<String> warnings() {
        var held = shards.all().stream()
                .flatMap(shard -> shard.broker().stream())
                .flatMap(broker -> describe(broker.topics()))
                .sorted()
                .toList();
        var omitted = held.size() - NAMED_MAX;
        return Stream.concat(
                        held.stream().limit(NAMED_MAX),
                        omitted > 0 ? Stream.of(omitted + " more subscriptions are held") : Stream.empty())
                .toList();
    }

    private static Stream<String> describe(TopicBroker topics) {
        return topics.subscriptions().stream()
                .flatMap(subscription -> topics.owners().holdReason(subscription).stream()
                        .map(reason -> "subscription " + subscription.topic().address() + "/" + subscription.name()
                                + " is held, because " + reason
                                + ": assign another owner with 'quorummq subscription set', or delete it"));
    }
}
