/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.memory.BoundedMap;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQMessageBundle;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/** Finds a queue among the shards for one client. A subscription is on the shards of its topic, which its name does not tell. */
final class QueueLocator {
    /** More than a connection can have consumers of by default. */
    private static final int REMEMBERED_MAX = 10_000;

    /** How long a search waits for a shard that has not responded yet. */
    private static final Duration SEARCH_MAX = Duration.ofSeconds(5);

    private final RemoteContext context;
    private final RemoteClient client;

    /** The address of each queue of another shard that the client has recently created or found. */
    private final Map<SimpleString, SimpleString> addresses = BoundedMap.lru(REMEMBERED_MAX);

    /** The queue that Artemis would have created last, had it been on this shard. */
    private volatile @Nullable QueueConfiguration expected;

    private volatile boolean isThorough;

    /** The shards of the addresses that the client has named. A search waits for them, because its topic is among those. */
    private final Set<Integer> used = ConcurrentHashMap.newKeySet();

    /**
     * The result of a search.
     *
     * @param silent the shards that have not responded, unless the queue was found
     */
    record Search(Optional<RemoteQueue> queue, List<Integer> silent) {}

    /**
     * Where to create the real consumers of a queue.
     *
     * @param ifMissing the configuration with which an owner creates the queue, or an empty string
     */
    record Placement(SimpleString address, List<Integer> shards, String ifMissing) {}

    QueueLocator(RemoteContext context, RemoteClient client) {
        this.context = context;
        this.client = client;
    }

    void remember(QueueConfiguration queue) {
        addresses.put(queue.getName(), queue.getAddress());
    }

    void expect(QueueConfiguration queue) {
        expected = queue;
    }

    void forget(SimpleString name) {
        addresses.remove(CompositeAddress.extractQueueName(name));
    }

    /** Returns the address that the queue has, as far as this shard can tell without asking. */
    SimpleString addressOf(SimpleString name) {
        if (CompositeAddress.isFullyQualified(name)) {
            return CompositeAddress.extractAddressName(name);
        }
        var local = context.server().locateQueue(name);
        return local != null ? local.getAddress() : addresses.getOrDefault(name, name);
    }

    List<Integer> shardsOf(SimpleString address) {
        return context.owners().shardsMatching(address.toString());
    }

    /** Works like {@link #shardsOf} for an address that the client has named. */
    List<Integer> use(SimpleString address) {
        var shards = shardsOf(address);
        if (!used.containsAll(shards)) {
            used.addAll(shards);
        }
        return shards;
    }

    /** Returns the shards that may have the queue, including this one. */
    List<Integer> candidates(SimpleString name) {
        return isPlaced(name) ? shardsOf(addressOf(name)) : client.visibleShards();
    }

    /** Returns whether only the shards of {@link #addressOf} can have the queue. A subscription may have moved to another topic. */
    boolean isPlaced(SimpleString name) {
        return CompositeAddress.isFullyQualified(name)
                || context.server().locateQueue(name) != null
                || name.equals(addresses.get(name))
                || TenantResolver.isGeneratedName(name.toString())
                || TenantResolver.isBrokerAddress(
                        name.toString(), context.server().getConfiguration());
    }

    /** Sets whether a search waits for every candidate, because the client knows that the queue exists. */
    void setThorough(boolean waitsForAll) {
        isThorough = waitsForAll;
    }

    /**
     * Asks all candidates at once, and completes with the first queue that is found. A shard that may have lost the queue in a
     * split counts as silent.
     */
    CompletableFuture<Search> search(SimpleString name) {
        var ranges = KnownRanges.of(client); // They must not be newer than the choice of the candidates.
        var result = new CompletableFuture<Search>();
        var isFound = new AtomicBoolean();
        var silent = new ConcurrentSkipListSet<>(candidates(name));
        if (context.server().locateQueue(CompositeAddress.extractQueueName(name)) == null) {
            silent.remove(context.shard());
        }
        var address = addressOf(name);
        var likely = shardsOf(address);
        var responses = new ArrayList<CompletableFuture<?>>();
        for (var shard : List.copyOf(silent)) {
            var response = isThorough || likely.contains(shard) || used.contains(shard)
                    ? client.request(shard, Frame.Operation.QUERY_QUEUE, ranges.after(name))
                    : client.requestUnlessStalled(shard, Frame.Operation.QUERY_QUEUE, ranges.after(name));
            if (ranges.values().isEmpty() && likely.contains(shard)) {
                response = response.thenCompose(values -> values.isEmpty()
                        ? confirmOwner(shard, address).thenApply(confirmed -> values)
                        : CompletableFuture.completedFuture(values));
            }
            responses.add(response.thenAccept(values -> {
                silent.remove(shard);
                RemoteQueue.parse(values).ifPresent(found -> {
                    if (isFound.compareAndSet(false, true)) {
                        remember(found.configuration());
                        result.complete(new Search(Optional.of(found), List.of()));
                    }
                });
            }));
        }
        BackgroundTasks.whenDone(
                CompletableFuture.allOf(responses.toArray(CompletableFuture[]::new))
                        .orTimeout(SEARCH_MAX.toMillis(), TimeUnit.MILLISECONDS),
                (done, failure) -> {
                    var cause = failure == null ? null : FutureFailure.cause(failure);
                    if (cause instanceof ActiveMQException && !(cause instanceof ShardUnavailableException)) {
                        result.completeExceptionally(cause);
                    }
                    result.complete(new Search(Optional.empty(), List.copyOf(silent)));
                });
        return result;
    }

    /** Fails unless the shard still has the address. Names only move to new shards, so it also had it for all earlier requests. */
    CompletableFuture<?> confirmOwner(int shard, SimpleString address) {
        return client.request(shard, Frame.Operation.QUERY_ADDRESS, address.toString());
    }

    /** Returns the shards of an address. Those of a pattern confirm first that no split has added to them. */
    CompletableFuture<List<Integer>> allShardsOf(SimpleString address) {
        if (!context.server().getConfiguration().getWildcardConfiguration().isWild(address)) {
            return CompletableFuture.completedFuture(shardsOf(address));
        }
        var arguments = KnownRanges.of(client).after(address);
        var shards = shardsOf(address);
        return Futures.allOf(shards.stream()
                        .map(shard -> client.request(shard, Frame.Operation.QUERY_ADDRESS, arguments))
                        .toList())
                .thenApply(confirmed -> shards);
    }

    /** Works like {@link #search}, but fails if a shard that is known to be the queue's place does not respond. */
    CompletableFuture<Search> searchOwners(SimpleString name) {
        return search(name)
                .thenCompose(search -> search.silent().stream()
                        .filter(shardsOf(addressOf(name))::contains)
                        .findAny()
                        .map(shard -> CompletableFuture.<Search>failedFuture(ShardUnavailableException.of(shard)))
                        .orElseGet(() -> CompletableFuture.completedFuture(search)));
    }

    /** Finds the address of a queue. Of two subscriptions with one name, the client means the one that it has found last. */
    CompletableFuture<SimpleString> addressForDeletion(SimpleString name) {
        var known = isPlaced(name) ? null : addresses.get(name);
        var there = known == null
                ? CompletableFuture.completedFuture(Optional.<RemoteQueue>empty())
                : searchOwners(CompositeAddress.toFullyQualified(known, name)).thenApply(Search::queue);
        return there.thenCompose(found -> found.map(queue ->
                        CompletableFuture.completedFuture(queue.configuration().getAddress()))
                .orElseGet(() -> placeConsumer(name, false).thenApply(Placement::address)));
    }

    /** Finds the owners of a consumer's queue. A wildcard subscription is created where an earlier attempt has not reached. */
    CompletableFuture<Placement> placeConsumer(SimpleString name, boolean mayCreate) {
        return searchOwners(name).thenCompose(search -> {
            if (search.queue().isPresent()) {
                var queue = search.queue().get().configuration();
                var missingPart = queue.setId(null)
                        .setAutoCreated(false)
                        .setAutoCreateAddress(true)
                        .toJSON();
                return allShardsOf(queue.getAddress())
                        .thenApply(shards ->
                                new Placement(queue.getAddress(), shards, shards.size() > 1 ? missingPart : ""));
            }
            var address = CompositeAddress.extractAddressName(name);
            if (mayCreate && addressOf(name).equals(address)) {
                var queue = QueueConfiguration.of(name)
                        .setRoutingType(RoutingType.ANYCAST)
                        .setAutoCreated(true);
                var wanted = expected;
                if (wanted != null
                        && wanted.getAddress().equals(address)
                        && wanted.getName().equals(queue.getName())) {
                    queue.setRoutingType(wanted.getRoutingType()).setFilterString(wanted.getFilterString());
                }
                return allShardsOf(address).thenApply(shards -> new Placement(address, shards, queue.toJSON()));
            }
            return CompletableFuture.failedFuture(
                    search.silent().isEmpty()
                            ? ActiveMQMessageBundle.BUNDLE.noSuchQueue(name)
                            : ShardUnavailableException.of(search.silent().get(0)));
        });
    }
}
