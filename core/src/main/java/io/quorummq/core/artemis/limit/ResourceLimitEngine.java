/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.artemis.extension.DeferredQueues;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.limit.LimitUsage;
import io.quorummq.core.limit.ResourceLimit;
import io.quorummq.core.limit.ResourceLimits;
import io.quorummq.core.memory.MemoryAlarm;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptor;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBasePlugin;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Holds the counts of all limited resources, such as connections, sessions, queues and transactions, while this node is
 * the leader.
 */
public final class ResourceLimitEngine implements EnginePart {
    private final ActiveMQServer server;
    private final ResourceLimits limits;
    private final RejectionRecorder rejections;
    private final LimitCounters counts;
    private final QueueLimit queues;
    private final TextLimits texts;
    private final UnauthenticatedConnections unauthenticated;
    private final TransactionLimiter transactions;
    private final StalledConnections stalled;
    private final Map<Object, ConnectionUsage> connections = new ConcurrentHashMap<>();

    public ResourceLimitEngine(
            ActiveMQServer server,
            ResourceLimits limits,
            MemoryAlarm alarm,
            InstantSource clock,
            DeferredQueues deferred) {
        this.server = server;
        this.limits = limits;
        this.rejections = new RejectionRecorder(limits, clock);
        this.counts = new LimitCounters(limits);
        this.queues = new QueueLimit(server, limits.max(ResourceLimit.QUEUES), alarm, rejections, deferred);
        this.texts = new TextLimits(server, limits, rejections);
        this.unauthenticated = new UnauthenticatedConnections(server, limits, rejections, counts, clock);
        this.transactions = new TransactionLimiter(server, limits, counts);
        this.stalled = new StalledConnections(server, limits, rejections);
    }

    @Override
    public List<ActiveMQServerBasePlugin> plugins() {
        return List.of(stalled, queues, transactions);
    }

    /**
     * Starts tracking the acceptors' unauthenticated connections. Must be called after the acceptors are created and
     * before they open.
     */
    public void watchAcceptors() {
        for (var acceptor : server.getRemotingService().getAcceptors().values()) {
            if (acceptor instanceof NettyAcceptor netty) {
                unauthenticated.watch(netty);
            }
        }
    }

    @Override
    public void start() {
        BackgroundTasks.every(
                server.getScheduledPool(), UnauthenticatedConnections.CHECK_INTERVAL, unauthenticated::check);
        stalled.start();
    }

    public QueueLimit queues() {
        return queues;
    }

    public TextLimits texts() {
        return texts;
    }

    public TransactionLimiter transactions() {
        return transactions;
    }

    public StalledConnections stalled() {
        return stalled;
    }

    /** Returns the resource usage of a connection. */
    public ConnectionUsage of(RemotingConnection connection) {
        var id = connection.getID();
        var created = new ConnectionUsage(server, connection, limits, rejections, counts);
        var known = connections.putIfAbsent(id, created);
        if (known != null) {
            return known;
        }
        created.whenClosed(() -> connections.remove(id));
        return created;
    }

    /** Returns the usage of a connection without starting to track it. */
    public Optional<ConnectionUsage> find(RemotingConnection connection) {
        return Optional.ofNullable(connections.get(connection.getID()));
    }

    /** Counts a connection whose client has logged in. */
    public void logIn(RemotingConnection connection) throws ActiveMQException {
        var usage = of(connection);
        try {
            texts.checkLabel("client id", connection.getClientID(), connection);
        } catch (LimitExceededException tooLong) {
            throw usage.rejectLogin(tooLong);
        }
        usage.logIn();
        usage.channel().ifPresent(unauthenticated::loggedIn);
    }

    /**
     * Counts a session that is about to be created.
     *
     * @param isOfClient false for the session that Artemis creates for each OpenWire connection
     */
    public SessionUsage openSession(RemotingConnection connection, boolean isOfClient) throws LimitExceededException {
        var session = new SessionUsage(server, of(connection));
        session.open(isOfClient);
        return session;
    }

    /** Returns the current usage of every limit. */
    public List<LimitUsage> usage() {
        return Arrays.stream(ResourceLimit.values())
                .map(limit -> new LimitUsage(limit, used(limit), limits.max(limit), enforced(limit)))
                .toList();
    }

    private long enforced(ResourceLimit limit) {
        return limit == ResourceLimit.UNSENT_BYTES ? stalled.memory().closures() : rejections.count(limit);
    }

    private long used(ResourceLimit limit) {
        return switch (limit) {
            case QUEUES -> queues.used();
            case NAME_LENGTH, NAME_WORDS, NAME_WILDCARDS, SELECTOR_LENGTH, XPATH_COST -> 0;
            case UNAUTHENTICATED_CONNECTIONS -> unauthenticated.size();
            case TRANSACTION_BYTES -> transactions.largestBytes();
            case BROKER_TRANSACTION_BYTES -> transactions.bytes();
            case UNSENT_BYTES -> stalled.memory().bytes();
            case STALLED_BACKLOG_BYTES -> stalled.largestBacklogBytes();
            case CONNECTIONS, SESSIONS, LINKS, TRANSACTIONS -> counts.get(limit);
            case CONNECTION_QUEUES, CONNECTION_SESSIONS, CONNECTION_LINKS, CONNECTION_TRANSACTIONS ->
                connections.values().stream()
                        .mapToLong(usage -> usage.used(limit))
                        .max()
                        .orElse(0);
        };
    }
}
