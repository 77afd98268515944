/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.reconnect;

import io.quorummq.core.artemis.feature.consumer.ClientCloser;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.LazyWakeupThreadPool;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.api.core.Interceptor;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.protocol.core.impl.PacketImpl;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerSessionPlugin;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the previous connection of a client that has reconnected, and makes the new one wait until the previous one's
 * consumers and temporary queues are gone. A connection replaces another if it has logged in as the same user and presents
 * an ID that the other one has. {@link ReconnectTokens} and {@link ConnectionIds} find these IDs.
 */
public final class ReconnectRegistry implements ActiveMQServerSessionPlugin {
    private static final Logger LOG = LoggerFactory.getLogger(ReconnectRegistry.class);

    /** A connection usually has one or two. Beyond this number, the oldest is forgotten. */
    private static final int PROOFS_PER_CONNECTION_MAX = 256;

    /** How long a new connection waits before it is closed, so that its client tries again. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    /** How long a closed connection is remembered if its cleanup does not finish. */
    private static final Duration CLEANUP_MAX = Duration.ofMinutes(2);

    /** After this many rapid replacements in a row, an ID that clients can share is taken to be shared. */
    private static final int RAPID_REPLACEMENTS_MAX = 10;

    /** A replacement is rapid if it closes a connection that is younger than this. */
    private static final Duration RAPID_AGE = Duration.ofSeconds(10);

    /** How long after a reconnect a call may arrive that the client began before it. */
    private static final Duration REATTACH_PERIOD = Duration.ofMinutes(1);

    private final ActiveMQServer server;
    private final InstantSource clock;
    private final Map<RemotingConnection, TrackedConnection> open = new ConcurrentHashMap<>();
    private final Map<Proof, TrackedConnection> holders = new HashMap<>();

    public ReconnectRegistry(ActiveMQServer server, InstantSource clock) {
        this.server = server;
        this.clock = clock;
    }

    /** Must be called after each successful login. */
    public void afterLogin(@Nullable String user, RemotingConnection connection) {
        // The network thread cannot wait. The client is rejected while its previous connection lasts, and tries again.
        ConnectionIds.ofAmqp(connection).ifPresent(id -> {
            track(connection);
            replacePrevious(connection, user, id);
        });
    }

    @Override
    public void afterCreateSession(ServerSession session) {
        var connection = session.getRemotingConnection();
        if (connection instanceof CoreRemotingConnection) {
            track(connection).cleanup.addSession(session);
        }
    }

    /** Must be called for each session of a connection that presents an ID in its opening, as OpenWire does. */
    public void afterCreateSession(ServerSession session, String id, boolean isReconnect) {
        var connection = session.getRemotingConnection();
        track(connection).cleanup.addSession(session);
        if (isReconnect) {
            replacePrevious(connection, session.getUsername(), id);
        } else {
            register(connection, session.getUsername(), id);
        }
    }

    /** Returns the interceptor for {@link #hasJustReattached}. It ignores the request for the first session, which precedes the login. */
    public Interceptor reattachInterceptor() {
        return (packet, connection) -> {
            if (packet.getType() == PacketImpl.REATTACH_SESSION) {
                Optional.ofNullable(open.get(connection)).ifPresent(known -> known.reattached = clock.instant());
            }
            return true;
        };
    }

    /** Returns whether an Artemis client up to version 2.55 has just restored its sessions on this connection. */
    public boolean hasJustReattached(RemotingConnection connection) {
        var known = open.get(connection);
        return known != null && known.reattached.isAfter(clock.instant().minus(REATTACH_PERIOD));
    }

    private TrackedConnection track(RemotingConnection connection) {
        var known = open.get(connection);
        if (known != null) {
            return known;
        }
        var created = new TrackedConnection(connection, new ConnectionCleanup(server, connection), clock.instant());
        open.put(connection, created);
        BackgroundTasks.whenDone(created.cleanup.closed(), (closed, never) -> onClosed(created));
        created.cleanup.listenLast();
        if (connection.isDestroyed()) {
            created.cleanup.closed().complete(null);
        }
        return created;
    }

    /** Must be called when a connection may have created a temporary queue or address. */
    public void afterCreateDestination(RemotingConnection connection) {
        var tracked = open.get(connection);
        if (tracked != null) {
            tracked.cleanup.listenLast();
        }
    }

    /** Returns the connection's random token, unless it has closed. */
    Optional<String> tokenOf(RemotingConnection connection) {
        return Optional.ofNullable(open.get(connection)).map(tracked -> tracked.token);
    }

    /** Lets a later connection of the user replace this one by presenting the ID. */
    synchronized void register(RemotingConnection connection, @Nullable String user, String id) {
        var tracked = open.get(connection);
        var proof = proofOf(connection, user, id);
        if (tracked != null && !holders.containsKey(proof)) {
            assign(proof, tracked);
        }
    }

    /** Closes the user's other connection that has this ID, if there is one, and gives the ID to this connection. */
    synchronized void replacePrevious(RemotingConnection connection, @Nullable String user, String id) {
        var current = open.get(connection);
        if (current == null || current.isEnding) {
            return;
        }
        var proof = proofOf(connection, user, id);
        var previous = holders.get(proof);
        assign(proof, current);
        if (previous == null || previous.equals(current)) {
            return;
        }
        current.waitFor(previous.gone);
        if (!previous.isEnding) {
            close(previous, "its client has reconnected from " + connection.getRemoteAddress());
        }
    }

    /** Works like {@link #replacePrevious}, for an ID with which running clients could replace each other without end. */
    synchronized void replaceUnlessShared(RemotingConnection connection, @Nullable String user, String id) {
        var current = open.get(connection);
        var previous = holders.get(proofOf(connection, user, id));
        if (current != null
                && previous != null
                && !previous.equals(current)
                && !previous.isEnding
                && clock.instant().isBefore(previous.opened.plus(RAPID_AGE))) {
            if (previous.rapidReplacements >= RAPID_REPLACEMENTS_MAX && !current.isEnding) {
                current.waitFor(previous.predecessorsGone);
                return;
            }
            current.rapidReplacements = Math.max(current.rapidReplacements, previous.rapidReplacements + 1);
        }
        replacePrevious(connection, user, id);
    }

    private Proof proofOf(RemotingConnection connection, @Nullable String user, String id) {
        return new Proof(CredentialSecurityManager.of(server).tenantOf(user), user, connection.getProtocolName(), id);
    }

    private void assign(Proof proof, TrackedConnection holder) {
        holders.put(proof, holder);
        if (holder.proofs.add(proof) && holder.proofs.size() > PROOFS_PER_CONNECTION_MAX) {
            var oldest = holder.proofs.iterator().next();
            holder.proofs.remove(oldest);
            holders.remove(oldest, holder);
        }
    }

    /** Blocks until the connections that this one has replaced are gone. Returns false if it is being closed itself. */
    public boolean awaitPrevious(RemotingConnection connection) {
        var current = open.get(connection);
        if (current == null) {
            return !connection.isDestroyed();
        }
        var gone = current.predecessorsGone;
        if (!gone.isDone() && !current.isEnding) {
            Callable<?> wait = () -> gone.get(WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS);
            try {
                var _ = server.getThreadPool() instanceof LazyWakeupThreadPool pool
                        ? pool.withExtraThread(wait)
                        : wait.call();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            } catch (Exception timeout) {
                close(current, "its client's previous connection has not ended within " + WAIT_MAX.toSeconds() + " s");
            }
        }
        return !current.isEnding;
    }

    private void close(TrackedConnection tracked, String reason) {
        tracked.isEnding = true;
        var address = tracked.connection.getRemoteAddress();
        LOG.info("Closing the connection from {}, because {}", address, reason);
        BackgroundTasks.logFailure(
                new ClientCloser(server).closeConnection(tracked.connection, reason),
                "closing the connection from " + address);
    }

    /** A closed connection keeps its IDs during its cleanup, because its client may be faster than that. */
    private void onClosed(TrackedConnection tracked) {
        synchronized (this) {
            tracked.isEnding = true;
            open.remove(tracked.connection, tracked);
            if (tracked.proofs.isEmpty()) {
                return;
            }
        }
        BackgroundTasks.whenDone(
                CompletableFuture.allOf(tracked.predecessorsGone, tracked.cleanup.whenFinished())
                        .orTimeout(CLEANUP_MAX.toMillis(), TimeUnit.MILLISECONDS),
                (finished, failure) -> forget(tracked));
    }

    private synchronized void forget(TrackedConnection tracked) {
        tracked.proofs.forEach(proof -> holders.remove(proof, tracked));
        tracked.gone.complete(null);
    }

    private record Proof(TenantName tenant, @Nullable String user, String protocol, String id) {}

    private static final class TrackedConnection {
        final RemotingConnection connection;
        final ConnectionCleanup cleanup;
        final Instant opened;
        final String token = UUID.randomUUID().toString();
        final Set<Proof> proofs = new LinkedHashSet<>();

        /** Completes when nothing is left of this connection and of those that it has replaced. */
        final CompletableFuture<Void> gone = new CompletableFuture<>();

        volatile CompletableFuture<Void> predecessorsGone = CompletableFuture.completedFuture(null);
        volatile boolean isEnding;
        volatile Instant reattached = Instant.MIN;
        int rapidReplacements;

        TrackedConnection(RemotingConnection connection, ConnectionCleanup cleanup, Instant opened) {
            this.connection = connection;
            this.cleanup = cleanup;
            this.opened = opened;
        }

        void waitFor(CompletableFuture<Void> predecessorGone) {
            predecessorsGone = CompletableFuture.allOf(predecessorsGone, predecessorGone);
        }
    }
}
