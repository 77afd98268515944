/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.quorummq.core.artemis.storage.StorageCallback;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.persistence.impl.journal.OperationContextImpl;
import org.jspecify.annotations.Nullable;

/**
 * The MQTT session of one client id, which also serves as its lock. All of its writes use one operation context,
 * regardless of which connection causes them, so a response on a new connection also waits for the writes of the
 * previous one.
 */
final class MqttClientSession {
    private final String clientId;
    private final OperationContext context;
    private final IncomingPackets incoming;
    private final OutgoingPackets outgoing;

    /**
     * The session state, or null before the session has begun and after it has ended. This field and those below are
     * changed only under the lock.
     */
    volatile @Nullable SessionRecord state;

    volatile long recordId = MqttSessionJournal.NO_RECORD;
    volatile boolean hasSubscriptions;

    /** Whether the stored record still marks the client as connected, as it was to the previous leader. */
    volatile boolean awaitsClient;

    /** Whether the {@link SubscriptionStore} has an entry for this client id, which may be empty. */
    volatile boolean isInSubscriptionStore;

    /** Whether the session may have an owner whose record cannot be read. */
    volatile boolean isOwnerUnknown;

    volatile boolean areSubscriptionsUnreadable;

    @Nullable
    MqttClientHandler connection;

    /** Completes when the other shards have settled or taken back the messages of the previous connection. */
    CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

    /** The filters whose queues on other shards must be deleted before this session, which has expired, can end. */
    final Set<String> abandoned = new HashSet<>();

    /** The current attempt to delete those queues. */
    @Nullable
    volatile CompletableFuture<Void> deletion;

    /** The publisher of the connection that registered the pending will. */
    @Nullable
    MqttPublishHandler willPublisher;

    MqttClientSession(String clientId, OperationContext context, MqttSessionJournal journal) {
        this.clientId = clientId;
        this.context = context;
        this.incoming = new IncomingPackets(journal, this);
        this.outgoing = new OutgoingPackets(journal, this);
    }

    String clientId() {
        return clientId;
    }

    @Nullable
    String owner() {
        var current = state;
        return current == null ? null : current.owner();
    }

    OperationContext context() {
        return context;
    }

    IncomingPackets incoming() {
        return incoming;
    }

    OutgoingPackets outgoing() {
        return outgoing;
    }

    /** Returns whether the session outlives its connection. */
    boolean isPersistent() {
        var current = state;
        return current != null && !current.expiry().isZero();
    }

    boolean isAttachedTo(MqttClientHandler handler) {
        return handler.equals(connection);
    }

    void expireAfter(Duration interval) {
        state = Objects.requireNonNull(state).withExpiry(interval);
    }

    /** Runs an action when the session's earlier writes have succeeded or failed. */
    void afterWrites(Runnable action) {
        context.executeOnCompletion(new StorageCallback(action, (code, message) -> action.run()));
    }

    /** Runs a step while holding the lock, in the operation context of this session. */
    synchronized void locked(Step step) throws Exception {
        inContext(step);
    }

    /**
     * Runs a step in the operation context without taking the lock. Delivery threads must use this, because closing a
     * consumer waits for them while holding the lock.
     */
    void inContext(Step step) throws Exception {
        var previous = OperationContextImpl.getContext();
        OperationContextImpl.setContext(context);
        try {
            step.run();
        } finally {
            OperationContextImpl.setContext(previous);
        }
    }

    /** Work on a session that may write to the journal. */
    interface Step {
        void run() throws Exception;
    }
}
