/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The acceptor of an engine on this node, to which the gateway passes connections. It is thread-safe. */
public interface LocalAcceptor {
    String getName();

    /** Returns false while the acceptor is stopped, for example through management. */
    boolean isOpen();

    /** Returns the thread for a new connection, or null if the acceptor is stopped. */
    @Nullable
    EventLoop nextLoop();

    /**
     * Appends the engine's handlers to a channel that runs on one of this acceptor's threads.
     *
     * @param last the context of the last handler in the pipeline
     */
    void serve(ChannelHandlerContext last, ClientIdentity client, Optional<String> relayingNode);

    /**
     * Accepts the SASL mechanisms that any gateway may offer now, which may differ from those at the engine's start.
     * External logins do not restrict them, because a node that has not been restarted with those still offers SCRAM.
     */
    void updateSaslMechanisms(LoginRouting routing);

    /** Closes the connections that the given node relays, and returns their number. */
    int closeRelayedFrom(String nodeId);

    /** Starts to drain the connections that the given node relays. */
    void drainRelayedFrom(String nodeId);

    int localCount();

    int relayedCount();
}
