/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.output;

import java.util.EnumSet;
import java.util.HashSet;
import java.util.Set;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.qpid.proton.engine.Connection;
import org.apache.qpid.proton.engine.EndpointState;
import org.apache.qpid.proton.engine.Link;
import org.apache.qpid.proton.engine.Sender;
import org.apache.qpid.proton.engine.Session;
import org.jspecify.annotations.Nullable;

/**
 * The deliveries that Proton keeps while the socket is full or the client's session window is closed. A closed window holds
 * back only the consumers of its session. For a connection of another protocol, there are none.
 */
final class AmqpOutput {
    private static final int SESSION_BYTES_MAX = 64 << 10;
    private static final EnumSet<EndpointState> ACTIVE = EnumSet.of(EndpointState.ACTIVE);

    private final @Nullable Connection proton;
    private volatile Set<Session> behind = Set.of();

    AmqpOutput(RemotingConnection connection) {
        proton = connection instanceof ActiveMQProtonRemotingConnection amqp
                ? amqp.getAmqpConnection().getHandler().getConnection()
                : null;
    }

    /** Returns whether the consumer's session held too much when it was last measured. May be called on any thread. */
    boolean isBehind(ServerConsumer consumer) {
        var sessions = behind;
        return !sessions.isEmpty()
                && consumer.getProtocolContext() instanceof ProtonServerSenderContext link
                && sessions.contains(link.getSender().getSession());
    }

    /** Returns the bytes that Proton holds. Must be called on the event loop. */
    long measure() {
        if (proton == null || !holdsAny(proton)) {
            behind = Set.of();
            return 0;
        }
        var sessions = new HashSet<Session>();
        var bytes = 0L;
        // A session goes on counting the deliveries of its closed links, which will never be sent.
        for (var link = proton.linkHead(ACTIVE, ACTIVE); link != null; link = link.next(ACTIVE, ACTIVE)) {
            if (link instanceof Sender
                    && hasUnsent(link)
                    && link.getSession().getRemoteState() != EndpointState.CLOSED
                    && sessions.add(link.getSession())) {
                bytes += link.getSession().getOutgoingBytes();
            }
        }
        sessions.removeIf(session -> session.getOutgoingBytes() < SESSION_BYTES_MAX);
        behind = sessions;
        return bytes;
    }

    private static boolean holdsAny(Connection proton) {
        for (var session = proton.sessionHead(ACTIVE, ACTIVE);
                session != null;
                session = session.next(ACTIVE, ACTIVE)) {
            if (session.getOutgoingBytes() > 0) {
                return true;
            }
        }
        return false;
    }

    /** A delivery that is being streamed counts as queued even while all its frames so far have been sent. */
    private static boolean hasUnsent(Link link) {
        var streamed = link.current();
        return link.getQueued() > (streamed != null && streamed.pending() == 0 ? 1 : 0);
    }
}
