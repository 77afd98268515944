/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

/** Connects one port of the gateway with the acceptor that a shard's local engine has for it. No method blocks. */
public final class AcceptorSlot {
    private final ClientPort port;
    private final ShardRouter shard;
    private final boolean usesEpoll;
    private final Runnable onChange;

    AcceptorSlot(ClientPort port, ShardRouter shard, boolean usesEpoll, Runnable onChange) {
        this.port = port;
        this.shard = shard;
        this.usesEpoll = usesEpoll;
        this.onChange = onChange;
    }

    public AcceptorSettings settings() {
        return port.settings();
    }

    /** Returns whether the connections need event loops that use epoll. */
    public boolean usesEpoll() {
        return usesEpoll;
    }

    /** Returns the number of the port, which is the configured one until the port has been bound. */
    public int port() {
        return port.listener().port().orElse(settings().endpoint().port());
    }

    /** Starts to pass connections to the acceptor. */
    public void add(LocalAcceptor acceptor) {
        shard.add(acceptor);
    }

    /** Makes the gateway hold new connections for the next engine. */
    public void remove(LocalAcceptor acceptor) {
        shard.remove(acceptor);
    }

    /** Opens or closes the port soon. Must be called after the acceptor was added, removed, started or stopped. */
    public void changed() {
        onChange.run();
    }
}
