/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.feature.outbox.EncodedMessage;
import io.quorummq.core.artemis.queue.catalog.DeletionRules;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Poller;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;

/** One user of a client connection, as the other shards see it. */
final class RemoteClient {
    /** How long a request waits for a shard that has no leader. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    private static final Duration RETRY_PERIOD = Duration.ofMillis(100);
    private static final Duration OUTBOX_WAIT_MAX = Duration.ofSeconds(1);

    private final RemoteContext context;
    private final Shared shared;
    private final RemotingConnection connection;
    private final String account;
    private final long number;
    private final QueueLocator queues;
    private volatile CompletableFuture<Void> detachments = CompletableFuture.completedFuture(null);
    private volatile boolean isClosed;

    /** The components that all clients of an engine use. */
    record Shared(ProxyLinks links, Decisions decisions, TransitMemory memory, TransitFiles files) {}

    RemoteClient(RemoteContext context, Shared shared, RemotingConnection connection, String account) {
        this.context = context;
        this.shared = shared;
        this.connection = connection;
        this.account = account;
        this.number = context.nextNumber();
        this.queues = new QueueLocator(context, this);
    }

    RemoteContext context() {
        return context;
    }

    Shared shared() {
        return shared;
    }

    RemotingConnection connection() {
        return connection;
    }

    long number() {
        return number;
    }

    String account() {
        return account;
    }

    QueueLocator queues() {
        return queues;
    }

    boolean isClosed() {
        return isClosed;
    }

    boolean isCore() {
        return connection instanceof CoreRemotingConnection;
    }

    boolean isOnNetworkThread() {
        var network = connection.getTransportConnection().getEventLoop();
        return network != null && network.inEventLoop();
    }

    TenantName tenant() {
        return CredentialSecurityManager.of(context.server()).tenantOf(account);
    }

    Frame.Open introduction() {
        return new Frame.Open(
                number,
                account,
                connection.getProtocolName(),
                Objects.toString(connection.getRemoteAddress(), ""),
                Objects.toString(connection.getClientID(), ""),
                DeletionRules.isJmsConnection(context.server(), connection.getID()));
    }

    /** Returns the shards that have names which the client can see, including this one. */
    List<Integer> visibleShards() {
        var shards = visibleTenants().stream()
                .flatMap(tenant -> tenant.shards().stream())
                .distinct()
                .sorted()
                .toList();
        return shards.isEmpty() ? List.of(context.shard()) : shards;
    }

    /** Returns the tenants that the client can see, and that this shard shares with others. */
    List<Tenant> visibleTenants() {
        return CredentialSecurityManager.of(context.server()).isOperator(account)
                ? context.owners().sharedTenants()
                : context.owners().withRanges(tenant()).stream().toList();
    }

    CompletableFuture<List<String>> request(int shard, Frame.Operation operation, String... arguments) {
        return shared.links().with(shard, owner -> request(owner, operation, arguments));
    }

    /** Works like {@link #request} for a shard that the client may not use at all, and so must not wait for. */
    CompletableFuture<List<String>> requestUnlessStalled(int shard, Frame.Operation operation, String... arguments) {
        return shared.links().withUnlessStalled(shard, owner -> request(owner, operation, arguments));
    }

    private CompletableFuture<List<String>> request(ProxyLink owner, Frame.Operation operation, String... arguments) {
        var client = owner.introduce(this);
        return owner.call(call -> new Frame.Request(call, client, operation, List.of(arguments)));
    }

    /** Has another shard route a message in the client's session there. */
    CompletableFuture<List<String>> send(
            int shard, SimpleString address, @Nullable RoutingType routing, EncodedMessage message) {
        return shared.links().with(shard, owner -> {
            var client = owner.introduce(this);
            return owner.call(call -> new Frame.Send(
                    call, client, address.toString(), routing == null ? -1 : routing.getType(), message));
        });
    }

    synchronized void addDetachment(CompletableFuture<Void> detached) {
        detachments = detachments.isDone() ? detached : CompletableFuture.allOf(detachments, detached);
    }

    /** Runs a request when the client's closed consumers are gone, because they would keep a queue from being deleted. */
    <T> CompletableFuture<T> afterDetachments(Supplier<CompletableFuture<T>> request) {
        return detachments.thenCompose(detached -> request.get());
    }

    /** Completes when this shard has forwarded the messages that wait for an address, or after a short time. */
    CompletableFuture<Void> earlierSends(SimpleString address) {
        var isPattern =
                context.server().getConfiguration().getWildcardConfiguration().isWild(address);
        var control = context.outboxes().control();
        return isPattern
                ? control.forwarded(context.owners().of(address.toString()), OUTBOX_WAIT_MAX)
                : control.forwarded(address.toString(), OUTBOX_WAIT_MAX);
    }

    /**
     * Blocks until an attempt has a result, and repeats it while a shard is unavailable. If no attempt succeeds, the connection is
     * closed as in a failover, which makes the client repeat its request after a reconnect.
     */
    <T> T await(Supplier<CompletableFuture<T>> attempt) throws Exception {
        var begun = System.nanoTime();
        while (true) {
            try {
                return block(afterDetachments(attempt));
            } catch (ShardUnavailableException e) {
                if (Poller.SYSTEM.since(begun).compareTo(WAIT_MAX) >= 0
                        || isOnNetworkThread()
                        || context.isStopping()
                        || isClosed) {
                    disconnect(String.valueOf(e.getMessage()));
                    throw e;
                }
            }
            block(new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, RETRY_PERIOD.toMillis(), TimeUnit.MILLISECONDS));
        }
    }

    /** Waits without taking a thread from the engine's pool, which two shards could otherwise exhaust for each other. */
    <T> T block(CompletableFuture<T> result) throws Exception {
        assert result.isDone() || !isOnNetworkThread() : "a network thread must not wait for another shard";
        return block(context, result);
    }

    static <T> T block(RemoteContext context, CompletableFuture<T> result) throws Exception {
        Callable<T> wait = () -> result.get(WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
        try {
            return result.isDone() ? wait.call() : context.withExtraThread(wait);
        } catch (TimeoutException e) {
            throw new ShardUnavailableException("another shard did not respond within " + WAIT_MAX.toSeconds() + " s");
        } catch (ExecutionException e) {
            throw FutureFailure.cause(e) instanceof Exception cause ? cause : e;
        }
    }

    void disconnect(String reason) {
        context.disconnect(connection, reason);
    }

    void drainAndDisconnect(String reason) {
        context.drainAndDisconnect(connection, reason);
    }

    void close() {
        isClosed = true;
        shared.links().forget(this);
    }
}
