/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Futures;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQNonExistentQueueException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.AddressQueryResult;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.QueueQueryResult;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.impl.QueueConfigurationUtils;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.apache.activemq.artemis.utils.RunnableEx;
import org.jspecify.annotations.Nullable;

/**
 * Queries, creates, consumes and deletes the queues and addresses of other shards for one client. Names have the tenant's prefix
 * and not the protocol's. The methods block until the owners have responded, because Artemis calls them synchronously.
 */
public final class RemoteNames {
    /** How long a client waits for a response that it can do without. */
    private static final Duration HINT_WAIT_MAX = Duration.ofSeconds(5);

    private final RemoteContext context;
    private final RemoteClient client;
    private final QueueLocator queues;
    private final RemoteReplies replies;
    private final RemoteSends sends;

    /** The last queue that was reported as missing although a shard had not responded. */
    private volatile @Nullable SimpleString unconfirmed;

    private volatile boolean isLastQueryIncomplete;

    RemoteNames(RemoteClient client, RemoteReplies replies, RemoteTargets targets) {
        this.sends = new RemoteSends(client, replies, targets);
        this.context = client.context();
        this.client = client;
        this.queues = client.queues();
        this.replies = replies;
    }

    RemoteClient client() {
        return client;
    }

    /** Returns whether any name that the client can see is on another shard. */
    public boolean seesOtherShards() {
        return client.visibleShards().size() > 1;
    }

    /** Returns whether another shard has the address, or names that it matches. Later searches wait for those shards. */
    public boolean isRemote(SimpleString address) {
        return !queues.use(address).equals(List.of(context.shard()));
    }

    /** Returns whether another shard may have the queue or a part of it. */
    public boolean mayBeRemote(SimpleString queue) {
        return !queues.candidates(queue).equals(List.of(context.shard()));
    }

    /** Looks for a queue that {@linkplain #mayBeRemote may be remote}. The result is empty if the local response applies. */
    public Optional<QueueQueryResult> queryQueue(SimpleString name) throws Exception {
        var unanswered = new QueueLocator.Search(Optional.empty(), List.of(context.shard()));
        // A core client may only want to send, which works without the owner.
        var search = client.isCore()
                ? client.block(
                        client.afterDetachments(() -> queues.search(name)).exceptionally(failure -> unanswered))
                : client.await(() -> queues.isPlaced(name) ? queues.searchOwners(name) : queues.search(name));
        unconfirmed = search.silent().isEmpty() ? null : CompositeAddress.extractQueueName(name);
        isLastQueryIncomplete = !search.silent().isEmpty();
        if (search.queue().isEmpty() && client.isCore()) {
            return Optional.empty();
        }
        return Optional.of(resultOf(
                search.queue().orElseGet(() -> new RemoteQueue(QueueConfiguration.of(name), 0, 0)),
                search.queue().isPresent()));
    }

    /** Resets {@link #isLastQueryIncomplete}, as must be done for a query that this shard answers by itself. */
    public void forgetLastQuery() {
        isLastQueryIncomplete = false;
    }

    /** Returns whether the queue that the client has queried last may exist, although it was reported as missing. */
    public boolean isLastQueryIncomplete() {
        return isLastQueryIncomplete;
    }

    /** Keeps an attempt to unsubscribe from reporting success when the subscription may be on a shard that has not responded. */
    public void requireCompleteQuery() throws ActiveMQException {
        if (isLastQueryIncomplete) {
            throw new ShardUnavailableException(
                    "a shard that may have the subscription is unavailable; unsubscribe again later");
        }
    }

    /** Runs work that looks for an existing subscription by its name, and so also waits for the shards that are slow. */
    public void searchingThoroughly(RunnableEx work) throws Exception {
        queues.setThorough(true);
        try {
            work.run();
        } finally {
            queues.setThorough(false);
        }
    }

    private QueueQueryResult resultOf(RemoteQueue queue, boolean exists) {
        var settings = settingsOf(queue.configuration().getAddress());
        QueueConfigurationUtils.applyDynamicDefaults(queue.configuration(), settings);
        return new QueueQueryResult(
                queue.configuration(),
                queue.consumers(),
                queue.messages(),
                settings.isAutoCreateQueues(),
                exists,
                settings.getDefaultConsumerWindowSize());
    }

    /** Returns a {@linkplain #isRemote remote} address, if it exists. */
    public Optional<AddressInfo> findAddress(SimpleString name) throws Exception {
        var address = CompositeAddress.extractAddressName(name);
        var found = onOwners(address, Frame.Operation.QUERY_ADDRESS, address.toString());
        return found.stream().anyMatch(List::isEmpty)
                ? Optional.empty()
                : Optional.of(RemoteAddress.parse(found.get(0).get(0)).named(address));
    }

    /** Returns false only if the owner reports that a {@linkplain #isRemote remote} address is no topic. */
    public boolean mayBeTopic(SimpleString address) throws Exception {
        var owner = queues.shardsOf(address).get(0);
        var found = client.block(client.requestUnlessStalled(owner, Frame.Operation.QUERY_ADDRESS, address.toString())
                .exceptionally(unavailable -> List.of())
                .completeOnTimeout(List.of(), HINT_WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS));
        return found.isEmpty()
                || RemoteAddress.parse(found.get(0))
                        .named(address)
                        .getRoutingTypes()
                        .contains(RoutingType.MULTICAST);
    }

    public AddressQueryResult queryAddress(SimpleString name) throws Exception {
        var found = findAddress(name);
        var settings = settingsOf(name);
        return new AddressQueryResult(
                CompositeAddress.extractAddressName(name),
                found.map(AddressInfo::getRoutingTypes).orElse(null),
                -1,
                false,
                found.isPresent(),
                settings.isAutoCreateAddresses(),
                settings.isDefaultPurgeOnNoConsumers(),
                settings.getDefaultMaxConsumers());
    }

    private AddressSettings settingsOf(SimpleString address) {
        return context.server()
                .getAddressSettingsRepository()
                .getMatch(CompositeAddress.extractAddressName(address).toString());
    }

    public @Nullable SimpleString matchingQueue(SimpleString address, RoutingType routing) throws Exception {
        var found = onOwners(address, Frame.Operation.MATCH_QUEUE, address.toString(), routing.name());
        return found.stream()
                .flatMap(List::stream)
                .findFirst()
                .map(SimpleString::of)
                .orElse(null);
    }

    public void createAddress(AddressInfo address, boolean isAutoCreated) throws Exception {
        var name = CompositeAddress.extractAddressName(address.getName());
        onOwners(
                name,
                Frame.Operation.CREATE_ADDRESS,
                name.toString(),
                RemoteAddress.of(address).text(),
                Boolean.toString(isAutoCreated));
    }

    /** Adds a routing type to an existing address that has only the other one, if the address settings allow that. */
    public void addRoutingType(SimpleString name, RoutingType type) throws Exception {
        var known =
                findAddress(name).filter(address -> !address.getRoutingTypes().contains(type));
        if (known.isPresent() && settingsOf(name).isAutoCreateAddresses()) {
            createAddress(known.get().addRoutingType(type), true);
        }
    }

    public void deleteAddress(SimpleString address, boolean deletesQueues) throws Exception {
        awaitEarlierSends(address);
        onOwners(address, Frame.Operation.DELETE_ADDRESS, address.toString(), Boolean.toString(deletesQueues));
    }

    private List<List<String>> onOwners(SimpleString address, Frame.Operation operation, String... arguments)
            throws Exception {
        return client.await(() -> Futures.allOf(queues.shardsOf(address).stream()
                .map(shard -> client.request(shard, operation, arguments))
                .toList()));
    }

    /**
     * Creates a queue on each shard of its address, after the client's earlier sends have arrived there.
     *
     * @return an object that has the queue's name and address, and is of no other use
     */
    public Queue createQueue(QueueConfiguration queue, boolean isShared) throws Exception {
        var operation = isShared ? Frame.Operation.CREATE_SHARED_QUEUE : Frame.Operation.CREATE_QUEUE;
        var isTemporary = queue.isTemporary() && !isShared;
        // The queue may exist if an attempt has failed, or if the client was told too early that it does not.
        var mayExist = new AtomicBoolean(queue.getName().equals(unconfirmed));
        awaitEarlierSends(queue.getAddress());
        client.await(() -> queues.allShardsOf(queue.getAddress()).thenCompose(shards -> {
            var arguments = new String[] {queue.toJSON(), Boolean.toString(mayExist.getAndSet(true))};
            return Futures.allOf(shards.stream()
                    .map(shard -> client.shared()
                            .links()
                            .with(
                                    shard,
                                    owner -> client.request(shard, operation, arguments)
                                            .thenRun(() -> {
                                                if (isTemporary) {
                                                    owner.addTemporaryQueue(client, queue.getName());
                                                }
                                            })))
                    .toList());
        }));
        queues.remember(queue);
        var created = new ProxyQueue(
                client, new ConsumerRequest(0, queue.getName(), null, 0, false, false, null, false, false));
        created.copySettingsOf(queue);
        return created;
    }

    /**
     * Creates a queue with the parameters in a JMS destination's name, if that is allowed and its owner is available. Failures
     * are ignored, because a producer does not depend on the owner.
     */
    public void tryAutoCreate(QueueConfiguration queue) throws Exception {
        var shards = queues.shardsOf(queue.getAddress());
        if (shards.size() == 1 && settingsOf(queue.getAddress()).isAutoCreateQueues()) {
            client.block(client.request(shards.get(0), Frame.Operation.CREATE_QUEUE, queue.toJSON(), "true")
                    .exceptionally(ignored -> List.of()));
        }
    }

    /**
     * Deletes a queue on each shard of its address.
     *
     * @param isOfSession false if an OpenWire connection asks, to which other rules apply than to a session
     */
    public void deleteQueue(SimpleString name, boolean isOfSession) throws Exception {
        var operation = isOfSession ? Frame.Operation.DELETE_QUEUE : Frame.Operation.DESTROY_QUEUE;
        var address = client.await(() -> queues.addressForDeletion(name));
        awaitEarlierSends(address);
        client.await(() -> Futures.allOf(queues.shardsOf(address).stream()
                .map(shard -> client.request(shard, operation, name.toString())
                        .exceptionallyCompose(failure -> ignoreIfGone(shard, address, name, failure)))
                .toList()));
        queues.forget(name);
        client.shared().links().forgetTemporaryQueue(client, CompositeAddress.extractQueueName(name));
    }

    /**
     * Ignores the failure to delete a queue that an earlier attempt has deleted, or a part of a wildcard that was never created. The
     * owner is asked, because unsubscribing from a queue that is no subscription fails with the same type of error.
     */
    private CompletableFuture<List<String>> ignoreIfGone(
            int shard, SimpleString address, SimpleString queue, Throwable failure) {
        var failed = CompletableFuture.<List<String>>failedFuture(failure);
        if (!(FutureFailure.cause(failure) instanceof ActiveMQNonExistentQueueException)) {
            return failed;
        }
        return client.request(shard, Frame.Operation.QUERY_QUEUE, queue.toString())
                .thenCompose(found ->
                        found.isEmpty() ? queues.confirmOwner(shard, address).thenApply(confirmed -> found) : failed);
    }

    /** Corrects the routing type of a subscription that the client consumes. */
    public void makeMulticast(SimpleString topic, SimpleString queue) throws Exception {
        addRoutingType(topic, RoutingType.MULTICAST);
        onOwners(topic, Frame.Operation.MAKE_MULTICAST, queue.toString());
    }

    /** Notes how the owner is to create a missing queue, if the client's next request is for a consumer of it. */
    public void expectConsumerOf(QueueConfiguration queue) {
        queues.expect(queue);
    }

    /** Creates the consumer of a queue that {@linkplain #mayBeRemote may be remote}. The session must add it to its own. */
    public RemoteConsumer createConsumer(ConsumerRequest request, Supplier<RemoteConsumer.SessionState> session)
            throws Exception {
        var queue = new ProxyQueue(client, request);
        var feed = queue.feed();
        try {
            if (request.isRestored()) {
                feed.attachments().attachEventually();
            } else {
                client.await(() -> feed.attachments().attach(request.mayCreate()));
            }
            var consumer = new RemoteConsumer(context.server(), session.get(), request, queue);
            feed.start(consumer);
            return consumer;
        } catch (Exception e) {
            feed.close(null);
            throw e;
        }
    }

    /** Works like {@link MqttShards#request} for this client, and returns the values of all responses. */
    public List<String> requestMqtt(List<Integer> shards, SimpleString address, List<String> request) throws Exception {
        var arguments = MqttShards.arguments(address, request).toArray(String[]::new);
        // The owners of an address can change between two attempts.
        var responses = client.await(() -> Futures.allOf((address.isEmpty() ? shards : queues.shardsOf(address))
                .stream()
                        .map(shard -> client.request(shard, Frame.Operation.MQTT, arguments))
                        .toList()));
        return responses.stream().flatMap(List::stream).toList();
    }

    /** Repeats an attempt while a shard is unavailable, and closes the connection if that lasts too long. */
    public void await(Supplier<CompletableFuture<Void>> attempt) throws Exception {
        client.await(attempt);
    }

    /** Waits a short time for this shard to forward the messages that it has for an address. */
    public void awaitEarlierSends(SimpleString address) throws Exception {
        client.block(client.earlierSends(address));
    }

    /** Completes when the owners have taken back the messages of the consumers that the client has closed. */
    public CompletableFuture<Void> whenDetached() {
        return client.afterDetachments(() -> CompletableFuture.completedFuture(null));
    }

    /** Returns whether this thread may call the methods that block. */
    public boolean mayWait() {
        return !client.isOnNetworkThread();
    }

    /** Returns whether another shard has a temporary queue or topic with this name, which this shard does not have. */
    public boolean findTemporary(SimpleString address) throws Exception {
        return replies.find(client, address);
    }

    /** Describes the queue of an address that {@link #findTemporary} has found. */
    public Optional<QueueQueryResult> queryTemporary(SimpleString name) {
        if (!replies.wasFound(name)) {
            return Optional.empty();
        }
        var queue = QueueConfiguration.of(name)
                .setRoutingType(RoutingType.ANYCAST)
                .setDurable(false)
                .setTemporary(true);
        return Optional.of(resultOf(new RemoteQueue(queue, 0, 0), true));
    }

    public RemoteSends sends() {
        return sends;
    }

    /** Completes with whether a client of another shard has this ID, which includes the tenant's prefix. It never fails. */
    public CompletableFuture<Boolean> findClientId(String id) {
        return ClientIds.findElsewhere(client, id);
    }

    /** Blocks until {@link #findClientId} has its result. */
    public boolean hasClientId(String id) throws Exception {
        return client.block(findClientId(id));
    }
}
