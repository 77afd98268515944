/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.quorummq.core.artemis.feature.remote.MqttShards;
import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.feature.remote.RemoteNames;
import io.quorummq.core.artemis.protocol.mqtt.SubscriptionQueues.Request;
import io.quorummq.core.artemis.tenant.TenantResolver;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.apache.activemq.artemis.core.server.ServerSession;

/**
 * Manages the queues of the subscriptions that involve other shards, which Artemis cannot do. A queue is on the shards of its
 * topics. A shared subscription of a spread tenant always counts, because its other subscribers can be on any shard.
 */
record SpreadSubscriptions(SubscriptionStore store, TenantResolver owners, Supplier<RemoteEngine> remote) {
    private static final SimpleString ANY_ADDRESS = SimpleString.of("");

    /** Returns whether this class manages the queue of a subscription. */
    boolean includes(String filter) {
        return reachesOtherShards()
                && (!ownersOf(filter).equals(List.of(owners.shard()))
                        || (MQTTUtil.isSharedSubscription(filter) && hasOtherShards(filter)));
    }

    private boolean reachesOtherShards() {
        return owners.hasRanges() && remote.get().isEnabled();
    }

    private List<Integer> ownersOf(String filter) {
        return owners.shardsMatching(store.address(filter).toString());
    }

    private List<Integer> tenantShards(String filter) {
        return owners.withRanges(owners.of(store.address(filter).toString()))
                .map(tenant -> List.copyOf(tenant.shards()))
                .orElse(List.of());
    }

    MqttShards shards() {
        return remote.get().mqtt();
    }

    RemoteNames namesOf(ServerSession client) {
        return remote.get().namesOf(client).orElseThrow();
    }

    /** Returns what {@link Request#CHECK} finds on any shard. */
    List<String> check(RemoteNames client, MqttClientSession session, String filter) throws Exception {
        var found = ask(client, Request.CHECK, session, filter, Objects.toString(session.owner(), ""));
        return !found.isEmpty() && hasNamesake(client, session.clientId(), filter)
                ? List.of(SubscriptionQueues.FOREIGN)
                : found;
    }

    /** Returns whether subscribers of the filter's topics can be on other shards. */
    boolean hasOtherShards(String filter) {
        return reachesOtherShards() && tenantShards(filter).size() > 1;
    }

    /** Returns whether any shard has a subscription of the other kind, shared or not, with the same queue name. */
    boolean hasNamesake(RemoteNames client, String clientId, String filter) throws Exception {
        var parts = MQTTUtil.decomposeSharedSubscriptionTopicFilter(filter);
        var namesake = MQTTUtil.isSharedSubscription(filter)
                ? request(Request.FIND_SUBSCRIBER, parts.getA(), parts.getB())
                : request(
                        Request.FIND_SUBSCRIBER,
                        clientId,
                        MQTTUtil.SHARED_SUBSCRIPTION_PREFIX + clientId + "/" + filter);
        return !client.requestMqtt(tenantShards(filter), ANY_ADDRESS, namesake).isEmpty();
    }

    /** Returns whether a session of another shard has the shared subscription. */
    boolean hasMemberElsewhere(RemoteNames client, String filter) throws Exception {
        var others = tenantShards(filter).stream()
                .filter(shard -> shard != owners.shard())
                .toList();
        return !client.requestMqtt(others, ANY_ADDRESS, request(Request.FIND_SUBSCRIBER, "", filter))
                .isEmpty();
    }

    /** Asks the owner of an address whether a name {@linkplain SubscriptionQueues#namesQueue names a queue}. */
    CompletableFuture<Boolean> namesQueue(String name) {
        return shards().request(
                        List.of(owners.shardOf(name)), SimpleString.of(name), request(Request.FIND_QUEUE, "", "", name))
                .thenApply(found -> !found.get(0).isEmpty());
    }

    /** Blocks until the owners of the filter have executed a request, and returns all of their responses. */
    List<String> ask(RemoteNames client, Request kind, MqttClientSession session, String filter, String... more)
            throws Exception {
        return client.requestMqtt(
                ownersOf(filter), store.address(filter), request(kind, session.clientId(), filter, more));
    }

    private static List<String> request(Request kind, String clientId, String filter, String... more) {
        return Stream.concat(Stream.of(kind.name(), clientId, filter), Stream.of(more))
                .toList();
    }

    /**
     * Makes one attempt to delete the queues of subscriptions that have been removed from their session. The caller must first
     * {@linkplain MqttShards#confirmLeadership confirm} that no other leader can have resumed the session.
     */
    CompletableFuture<Void> delete(String clientId, Collection<String> filters) {
        return CompletableFuture.allOf(
                filters.stream().map(filter -> delete(clientId, filter)).toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<?> delete(String clientId, String filter) {
        var others = MQTTUtil.isSharedSubscription(filter) ? tenantShards(filter) : List.<Integer>of();
        return shards().request(others, ANY_ADDRESS, request(Request.FIND_SUBSCRIBER, clientId, filter))
                .thenCompose(found -> shards().request(
                                found.stream().allMatch(List::isEmpty) ? ownersOf(filter) : List.of(),
                                store.address(filter),
                                request(Request.DELETE, clientId, filter)));
    }
}
