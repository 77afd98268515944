/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.quorummq.core.LineSanitizer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTReasonCodes;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTSessionState;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Begins, resumes and ends MQTT sessions, and publishes their wills. */
final class MqttSessionRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(MqttSessionRegistry.class);

    /** The estimated memory of an idle session. Artemis' session state keeps its last connection reachable. */
    private static final int IDLE_SESSION_BYTES = 8192;

    private static final int CLIENT_ID_CHARACTERS_MAX = 100;

    private final ActiveMQServer server;
    private final MqttSessionJournal journal;
    private final SessionQueues queues;
    private final SubscriptionStore subscriptions;
    private final SpreadSubscriptions spread;
    private final MqttSessionOwnershipPolicy ownership;
    private final WillPublisher wills;
    private final InstantSource clock;
    private final long idleMax;
    private final Map<String, MqttClientSession> sessions = new ConcurrentHashMap<>();

    /**
     * Creates the session manager.
     *
     * @param idleBytesMax the memory for sessions that have no connection, no subscription and no pending will
     */
    MqttSessionRegistry(
            ActiveMQServer server,
            MqttSessionJournal journal,
            SessionQueues queues,
            SpreadSubscriptions spread,
            MqttSessionOwnershipPolicy ownership,
            WillPublisher wills,
            InstantSource clock,
            long idleBytesMax) {
        this.server = server;
        this.journal = journal;
        this.queues = queues;
        this.subscriptions = spread.store();
        this.spread = spread;
        this.ownership = ownership;
        this.wills = wills;
        this.clock = clock;
        this.idleMax = Math.max(1, idleBytesMax / IDLE_SESSION_BYTES);
    }

    /**
     * Loads the stored sessions. A client that was connected to the previous leader has its keep-alive period to
     * reconnect.
     */
    void load() throws Exception {
        var now = clock.millis();
        for (var session : journal.restore(this::create)) {
            var stored = Objects.requireNonNull(session.state);
            if (stored.disconnectedAt() == SessionRecord.CONNECTED && !session.isOwnerUnknown) {
                session.state =
                        stored.withDisconnectedAt(now + stored.silenceMax().toMillis());
                session.awaitsClient = true;
            }
            sessions.put(session.clientId(), session);
        }
        var hasUnreadableRecords = sessions.values().stream().anyMatch(session -> session.isOwnerUnknown);
        for (var stored : subscriptions.all().values()) {
            var session = sessions.computeIfAbsent(stored.getClientId(), this::create);
            session.isInSubscriptionStore = true;
            session.hasSubscriptions = !stored.getSubscriptionItems().isEmpty();
            if (session.state == null) {
                var state =
                        SessionRecord.withoutOwner(server.getStorageManager().generateID(), session.clientId(), now);
                session.state = session.hasSubscriptions ? state : state.withExpiry(Duration.ZERO);
                session.isOwnerUnknown = hasUnreadableRecords;
            }
        }
        for (var clientId : subscriptions.unreadableClientIds()) {
            var session = sessions.computeIfAbsent(clientId, this::create);
            session.isInSubscriptionStore = true;
            session.hasSubscriptions = true;
            session.areSubscriptionsUnreadable = true;
            if (session.state == null) {
                session.state =
                        SessionRecord.withoutOwner(server.getStorageManager().generateID(), clientId, now);
                session.isOwnerUnknown = true;
            }
            journal.report(session, "subscriptions", "the stored topic filters cannot be decoded");
        }
        queues.load(sessions.values());
    }

    /**
     * Deletes the subscriptions of the sessions that have ended with the previous leader, and only wait to publish their wills.
     * Queues on other shards are left to {@link #scan}.
     */
    void deleteEndedSubscriptions() {
        for (var session : sessions.values()) {
            var state = session.state;
            if (state != null && session.awaitsClient && !session.isPersistent() && session.hasSubscriptions) {
                changeIfUnmodified(session, state, () -> {
                    if (subscriptions.filters(session.clientId()).stream().noneMatch(spread::includes)) {
                        subscriptions.delete(session.clientId(), session.isInSubscriptionStore);
                        session.isInSubscriptionStore = false;
                        session.hasSubscriptions = false;
                    }
                });
            }
        }
    }

    /** Returns the credentials that own a session which outlives its connection. */
    Set<String> persistentSessionOwners() {
        return sessions.values().stream()
                .flatMap(session -> Stream.ofNullable(session.state))
                .filter(state -> !state.expiry().isZero())
                .flatMap(state -> Stream.ofNullable(state.owner()))
                .collect(Collectors.toSet());
    }

    boolean contains(String clientId) {
        return sessions.containsKey(clientId);
    }

    private MqttClientSession create(String clientId) {
        return new MqttClientSession(clientId, server.newOperationContext(), journal);
    }

    /**
     * Attaches an authenticated connection to its session.
     *
     * @param mayTakeOver whether the connection may replace one that is in use
     * @param attach completes the connection while the session is locked
     */
    void connect(ConnectRequest request, MqttClientHandler connection, boolean mayTakeOver, AttachAction attach)
            throws Exception {
        var isDone = new AtomicBoolean();
        while (!isDone.get()) {
            var session = sessions.computeIfAbsent(request.clientId(), this::create);
            session.locked(() -> {
                if (session.equals(sessions.get(request.clientId()))) {
                    isDone.set(true);
                    try {
                        release(session, request, mayTakeOver);
                        begin(session, request);
                        session.connection = connection;
                        attach.to(session);
                    } finally {
                        forgetIfEnded(session);
                    }
                }
            });
        }
    }

    /** Ends the previous connection, and the previous session unless it is resumed. */
    private void release(MqttClientSession session, ConnectRequest request, boolean mayTakeOver) throws Exception {
        if (session.state != null && session.abandoned.isEmpty() && !ownership.allows(request.user(), session)) {
            throw new PacketRejectedException(
                    MQTTReasonCodes.CLIENT_IDENTIFIER_NOT_VALID, describe(session) + " belongs to another user");
        }
        var previous = session.connection;
        if (previous != null) {
            if (!mayTakeOver && previous.isInUse()) {
                throw new PacketRejectedException(
                        MQTTReasonCodes.CLIENT_IDENTIFIER_NOT_VALID,
                        describe(session) + " is already connected, and the acceptor has allowLinkStealing=false");
            }
            previous.takeOver();
        }
        await(session.released);
        var now = clock.millis();
        var state = session.state;
        if (state == null) {
            return;
        }
        var ends = request.isCleanStart() || !session.isPersistent() || state.isExpired(now);
        if (state.isWillDue(now) || (ends && state.disconnectedAt() <= now)) {
            publishWill(session);
        }
        if (ends) {
            end(session);
            while (session.deletion != null) {
                await(session.deletion);
                end(session);
            }
        }
    }

    private void await(CompletableFuture<Void> otherShards) throws Exception {
        if (!otherShards.isDone() || otherShards.isCompletedExceptionally()) {
            spread.shards().block(otherShards);
        }
    }

    private void begin(MqttClientSession session, ConnectRequest request) throws Exception {
        var previous = session.state;
        if (session.areSubscriptionsUnreadable) {
            session.hasSubscriptions = false;
            subscriptions.forget(session.clientId());
        } else if (previous != null) {
            subscriptions.resume(session.clientId());
        }
        journal.clearReports(session);
        session.state = SessionRecord.connected(
                previous == null ? server.getStorageManager().generateID() : previous.id(), request);
        session.willPublisher = null;
        journal.save(session);
    }

    /** Stores the session's subscriptions. The caller must hold the session's lock. */
    void storeSubscriptions(MqttClientSession session, MQTTSessionState state) throws Exception {
        session.hasSubscriptions = !state.getSubscriptionsPlusID().isEmpty();
        if (session.hasSubscriptions || session.isInSubscriptionStore) {
            session.isInSubscriptionStore = true;
            if (journal.isMissing(session)) {
                journal.save(session);
            }
            subscriptions.store(state);
        }
    }

    /** Discards the session's will. The caller must hold the session's lock. */
    void discardWill(MqttClientSession session) throws Exception {
        var state = Objects.requireNonNull(session.state);
        if (state.will() != null) {
            session.state = state.withoutWill();
            journal.save(session);
        }
    }

    /**
     * Records that the connection has closed. The caller must hold the session's lock.
     *
     * @param willPublisher the publisher for the will, or null if the client has discarded its will
     * @param isFailover whether another shard was the cause, so that the client has as long to return as in a failover
     */
    void disconnected(MqttClientSession session, @Nullable MqttPublishHandler willPublisher, boolean isFailover)
            throws Exception {
        var now = clock.millis();
        var connected = Objects.requireNonNull(session.state);
        var state = connected.withDisconnectedAt(
                isFailover ? now + connected.silenceMax().toMillis() : now);
        session.state = willPublisher == null ? state.withoutWill() : state;
        session.connection = null;
        session.willPublisher = state.will() == null ? null : willPublisher;
        var tx = journal.begin();
        session.outgoing().interrupt(tx);
        tx.commit();
        advance(session, now);
    }

    /** Publishes the will and ends the session if they are due, and stores the remaining state. */
    private void advance(MqttClientSession session, long now) throws Exception {
        var state = Objects.requireNonNull(session.state);
        if (state.isWillDue(now)) {
            publishWill(session);
        }
        if (state.isExpired(now)) {
            end(session);
        } else {
            journal.save(session);
        }
    }

    private void publishWill(MqttClientSession session) throws Exception {
        var state = Objects.requireNonNull(session.state);
        var will = state.will();
        if (will != null) {
            var tx = wills.publish(will, Objects.requireNonNull(state.owner()), session.willPublisher, clock.millis());
            session.state = state.withoutWill();
            session.willPublisher = null;
            journal.save(session, tx);
        }
    }

    /**
     * Ends a session. Its record is deleted last, so that the next leader finishes the cleanup after a crash. While it has queues
     * on other shards, it only expires, and a later call ends it.
     */
    private void end(MqttClientSession session) throws Exception {
        if (!deleteSpreadQueues(session)) {
            return;
        }
        subscriptions.delete(session.clientId(), session.isInSubscriptionStore);
        session.isInSubscriptionStore = false;
        session.hasSubscriptions = false;
        queues.abandon(session);
        session.state = null;
        journal.clearReports(session);
        var tx = journal.begin();
        session.incoming().clear(tx);
        session.outgoing().clear(tx);
        journal.delete(tx, session.recordId);
        session.recordId = MqttSessionJournal.NO_RECORD;
        tx.commit();
    }

    /** Returns whether the queues on other shards are gone, and otherwise makes sure that their deletion is under way. */
    private boolean deleteSpreadQueues(MqttClientSession session) throws Exception {
        var attempt = session.deletion;
        if (attempt == null) {
            for (var filter : subscriptions.filters(session.clientId())) {
                if (spread.includes(filter)) {
                    session.abandoned.add(filter);
                    subscriptions.removeSpread(session.clientId(), filter);
                }
            }
            if (session.abandoned.isEmpty()) {
                return true;
            }
            session.state = Objects.requireNonNull(session.state)
                    .withoutWill()
                    .withExpiry(Duration.ZERO)
                    .withDisconnectedAt(0);
            journal.save(session);
            session.released =
                    CompletableFuture.allOf(session.released, spread.shards().confirmLeadership());
        } else if (!attempt.isDone()) {
            return false;
        } else if (!attempt.isCompletedExceptionally()) {
            session.abandoned.clear();
            session.deletion = null;
            return true;
        }
        var filters = List.copyOf(session.abandoned);
        session.deletion = session.released.thenCompose(released -> spread.delete(session.clientId(), filters));
        return false;
    }

    /** Removes the session if it has ended. The caller must hold the session's lock. */
    void forgetIfEnded(MqttClientSession session) {
        if (session.state == null) {
            sessions.remove(session.clientId(), session);
        }
    }

    /**
     * Ends expired sessions, publishes due wills, stores sessions that began before the cluster could store them, and
     * limits the number of idle sessions.
     */
    void scan(BooleanSupplier isClosed) {
        var now = clock.millis();
        if (!isClosed.getAsBoolean()) {
            queues.deleteAbandoned();
        }
        var idle = new ArrayList<SessionRecord>();
        for (var session : sessions.values()) {
            var state = session.state;
            var deletion = session.deletion;
            // A CONNECT may hold the session's lock while it waits for the deletion.
            if (state == null || isClosed.getAsBoolean() || (deletion != null && !deletion.isDone())) {
                continue;
            }
            var isDisconnected = state.disconnectedAt() <= now;
            if (state.isExpired(now)
                    || state.isWillDue(now)
                    || (isDisconnected && session.awaitsClient)
                    || journal.isMissing(session)) {
                changeIfUnmodified(session, state, () -> advance(session, now));
            } else if (isDisconnected && state.will() == null && !session.hasSubscriptions) {
                idle.add(state);
            }
        }
        if (idle.size() > idleMax) {
            idle.sort(Comparator.comparingLong(SessionRecord::disconnectedAt).thenComparingLong(SessionRecord::id));
            for (var state : idle.subList(0, (int) (idle.size() - idleMax))) {
                var session = sessions.get(state.clientId());
                if (session != null && !isClosed.getAsBoolean()) {
                    changeIfUnmodified(session, state, () -> end(session));
                }
            }
        }
    }

    /** Runs the step under the session's lock, unless the session has changed since it was examined. */
    private void changeIfUnmodified(MqttClientSession session, SessionRecord examined, MqttClientSession.Step step) {
        try {
            session.locked(() -> {
                if (examined.equals(session.state)) {
                    step.run();
                    forgetIfEnded(session);
                }
            });
        } catch (Exception e) {
            LOG.warn("Failed to update the MQTT session of {}: {}. Will retry.", describe(session), e.toString());
        }
    }

    private static String describe(MqttClientSession session) {
        return "client id " + LineSanitizer.of(session.clientId(), CLIENT_ID_CHARACTERS_MAX);
    }

    /** The last step of CONNECT. */
    interface AttachAction {
        void to(MqttClientSession session) throws Exception;
    }
}
