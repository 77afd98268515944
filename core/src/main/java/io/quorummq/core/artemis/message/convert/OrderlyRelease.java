/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.netty.util.AttributeKey;
import java.util.List;
import org.apache.activemq.artemis.core.protocol.core.impl.CoreSessionCallback;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyConnection;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;
import org.apache.activemq.artemis.spi.core.remoting.Connection;
import org.apache.qpid.proton.amqp.transport.ErrorCondition;
import org.apache.qpid.proton.engine.EndpointState;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the client of a session has released messages itself, and has thereby reported which ones its application
 * received. Artemis closes the consumers of most protocols as successful even if their connection is lost.
 */
public final class OrderlyRelease {
    private static final AttributeKey<Boolean> CLOSED_BY_CLIENT = AttributeKey.valueOf("quorummq-closed-by-client");

    private final SessionCallback session;
    private final Connection transport;
    private volatile boolean isSessionClosing;

    OrderlyRelease(SessionCallback session, Connection transport) {
        this.session = session;
        this.transport = transport;
    }

    /** Must be called when an OpenWire client asks to close its connection, before its sessions end. */
    public static void onClosedByClient(Connection transport) {
        if (transport instanceof NettyConnection netty) {
            netty.getChannel().attr(CLOSED_BY_CLIENT).set(true);
        }
    }

    void onSessionClosing() {
        isSessionClosing = true;
    }

    boolean isSessionClosing() {
        return isSessionClosing;
    }

    /** Returns false for STOMP and MQTT, whose clients never tell prefetched messages from received ones. */
    boolean appliesTo(ServerConsumer consumer) {
        if (consumer.getProtocolContext() instanceof ProtonServerSenderContext context) {
            var link = context.getSender();
            var endpoints = List.of(link, link.getSession(), link.getSession().getConnection());
            // A client also closes its end in response to the broker, which then has stated an error.
            return endpoints.stream().anyMatch(end -> end.getRemoteState() == EndpointState.CLOSED)
                    && endpoints.stream()
                            .noneMatch(end -> isError(end.getCondition()) || isError(end.getRemoteCondition()));
        }
        if (WireFormat.of(consumer) == WireFormat.OPENWIRE) {
            // A session has consumers left only if it ends with its connection.
            return !isSessionClosing
                    || (transport instanceof NettyConnection netty
                            && netty.getChannel().hasAttr(CLOSED_BY_CLIENT));
        }
        return session instanceof CoreSessionCallback && transport.isOpen();
    }

    private static boolean isError(@Nullable ErrorCondition error) {
        return error != null && error.getCondition() != null;
    }
}
