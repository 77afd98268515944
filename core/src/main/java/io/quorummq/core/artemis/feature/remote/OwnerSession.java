/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.Accounts;
import io.quorummq.core.artemis.extension.ClientConnections;
import io.quorummq.core.artemis.message.convert.DeliveryAttemptTracker;
import io.quorummq.core.artemis.message.convert.RedeliveredFlag;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.thread.BackgroundTasks;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.client.ClientSession;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;
import org.apache.activemq.artemis.spi.core.remoting.ReadyListener;
import org.apache.activemq.artemis.spi.core.security.jaas.UserPrincipal;
import org.apache.activemq.artemis.utils.actors.ArtemisExecutor;
import org.jspecify.annotations.Nullable;

/** The session in which the owner of a queue works for one client connection of another shard. */
final class OwnerSession implements SessionCallback {
    private final RemoteContext context;
    private final Link link;
    private final ArtemisExecutor executor;
    private final DelegatedConnection connection;
    private final boolean isJms;
    private final CompletableFuture<Void> cleanedUp = new CompletableFuture<>();
    private final Map<Long, OwnerConsumer> consumers = new ConcurrentHashMap<>();
    private @Nullable ServerSession session;
    private volatile boolean isClientGone;

    OwnerSession(RemoteContext context, Link link, Frame.Open client) {
        this.context = context;
        this.link = link;
        this.executor = context.server().getExecutorFactory().getExecutor();
        this.connection = new DelegatedConnection(client, link, executor);
        this.isJms = client.isJms();
    }

    /** Returns the executor for work that may wait for the storage, which would hold up the other clients of the link. */
    Executor executor() {
        return executor;
    }

    DelegatedConnection connection() {
        return connection;
    }

    /** Returns the session, which is created on first use. Must be called on the {@linkplain #executor executor}. */
    ServerSession session() throws Exception {
        if (session != null) {
            return session;
        }
        var server = context.server();
        var subject =
                CredentialSecurityManager.of(server).authenticate(connection.getUsername(), null, connection, null);
        if (connection.isDestroyed()
                || (subject == null && server.getSecurityStore().isSecurityEnabled())) {
            // A new credential reaches the nodes at slightly different times.
            throw new ShardUnavailableException(
                    "shard " + context.shard() + " does not know user " + Accounts.idOf(connection.account()));
        }
        connection.setSubject(subject);
        var userName = subject == null
                ? connection.account()
                : subject.getPrincipals(UserPrincipal.class).iterator().next().getName();
        var created = server.createSession(
                UUID.randomUUID().toString(),
                connection.getUsername(),
                null,
                Integer.MAX_VALUE,
                connection,
                true,
                true,
                false,
                false,
                null,
                this,
                true,
                server.newOperationContext(),
                Map.of(),
                null,
                userName,
                false);
        if (isJms) {
            created.addMetaData(ClientSession.JMS_SESSION_IDENTIFIER_PROPERTY, "");
        }
        created.start();
        session = created;
        return created;
    }

    /** Creates a consumer. Must be called on the {@linkplain #executor executor}. */
    OwnerConsumer attach(Frame.Attach request) throws Exception {
        var selector = request.selector().isEmpty() ? null : SimpleString.of(request.selector());
        var real = session()
                .createConsumer(
                        request.consumer(),
                        SimpleString.of(request.queue()),
                        selector,
                        request.priority(),
                        request.isBrowser(),
                        false,
                        -1);
        var consumer = new OwnerConsumer(context, link, real, this);
        consumers.put(request.consumer(), consumer);
        return consumer;
    }

    boolean isClientGone() {
        return isClientGone;
    }

    void onDetached(long consumer) {
        consumers.remove(consumer);
        if (isClientGone) {
            close();
        }
    }

    /** Ends the session once its consumers have been detached. */
    void close() {
        isClientGone = true;
        context.addCleanup(connection, cleanedUp);
        context.execute(executor, () -> {
            if ((consumers.isEmpty() || link.isClosed()) && !connection.isDestroyed()) {
                connection.onClosed();
                BackgroundTasks.whenDone(
                        ClientConnections.afterTemporaryQueueDeletions(
                                context.server(), session == null ? List.of() : List.of(session.getSessionExecutor())),
                        (done, failure) -> cleanedUp.complete(null));
                if (session != null) {
                    var ended = session;
                    BackgroundTasks.logFailure(
                            context.write(() -> ended.close(false)), "closing a session of shard " + link.peer());
                }
            }
        });
    }

    @Override
    public boolean hasCredits(ServerConsumer consumer) {
        var known = consumers.get(consumer.getID());
        return known != null && known.hasCredit();
    }

    @Override
    public boolean hasCredits(ServerConsumer consumer, MessageReference ref) {
        var known = consumers.get(consumer.getID());
        return known != null && known.offer(ref);
    }

    @Override
    public boolean isWritable(ReadyListener whenWritable, Object protocolContext) {
        return link.isWritable(whenWritable);
    }

    @Override
    public int sendMessage(MessageReference ref, ServerConsumer consumer, int deliveryCount) {
        Objects.requireNonNull(consumers.get(consumer.getID())).deliver(ref.getMessage(), deliveryCount);
        return 0;
    }

    @Override
    public void browserFinished(ServerConsumer consumer) {
        Optional.ofNullable(consumers.get(consumer.getID())).ifPresent(OwnerConsumer::onEndOfQueue);
    }

    /** Artemis cancels deliveries here only when this engine stops or a delivery fails, which is an attempt for that message. */
    @Override
    public boolean updateDeliveryCountAfterCancel(ServerConsumer consumer, MessageReference ref, boolean failed) {
        RedeliveredFlag.set(ref);
        DeliveryAttemptTracker.onChargedRelease(consumer, ref, false);
        return true;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A new queue with the same name would be equal.
    public void disconnect(ServerConsumer consumer, String reason) {
        if (context.server().locateQueue(consumer.getQueueName()) != consumer.getQueue()) {
            link.send(new Frame.QueueDeleted(consumer.getID()));
        } else {
            connection.disconnectClient(String.valueOf(reason));
        }
    }

    @Override
    public void closed() {
        if (!isClientGone) {
            connection.disconnectClient("its session on shard " + context.shard() + " was closed");
        }
    }

    /** A delivery must follow the {@linkplain OwnerConsumer#offer offer} of its message on the same thread. */
    @Override
    public boolean supportsDirectDelivery() {
        return false;
    }

    // The session has no producers that need credit, and large messages are sent like others.

    @Override
    public void afterDelivery() {}

    @Override
    public void sendProducerCreditsMessage(int credits, SimpleString address) {}

    @Override
    public void sendProducerCreditsFailMessage(int credits, SimpleString address) {}

    @Override
    public int sendLargeMessage(MessageReference ref, ServerConsumer consumer, long bodySize, int deliveryCount) {
        return 0;
    }

    @Override
    public int sendLargeMessageContinuation(
            ServerConsumer consumer, byte[] body, boolean continues, boolean requiresResponse) {
        return 0;
    }
}
