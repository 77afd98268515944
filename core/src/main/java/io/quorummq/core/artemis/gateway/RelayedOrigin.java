/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import java.util.Optional;

/** Handles a connection that another node relays to this one. It is never relayed a second time. */
final class RelayedOrigin implements PendingConnection.Origin {
    private final PendingConnection connection;
    private final String nodeId;

    RelayedOrigin(PendingConnection connection, String nodeId) {
        this.connection = connection;
        this.nodeId = nodeId;
    }

    /** Delays the response while the engine may be about to open, so that the other node need not poll. */
    @Override
    public void follow(Route route, ClientIdentity client) {
        if (route != Route.LOCAL && route != Route.HOLD) {
            connection.settle();
            RelayResponse.NOT_LEADER.sendAndClose(connection.channel());
        }
    }

    @Override
    public void refuse() {
        RelayResponse.ACCEPTOR_STOPPED.sendAndClose(connection.channel());
    }

    @Override
    public void cancel() {}

    @Override
    public boolean lingers() {
        return false;
    }

    @Override
    public Optional<String> prepareForEngine(ClientIdentity client) {
        var channel = connection.channel();
        client.setAddressesOf(channel);
        var tls = client.tls();
        if (tls != null) {
            var pipeline = channel.pipeline();
            pipeline.addBefore(
                    pipeline.context(connection).name(), ClientHandshake.TLS_HANDLER, new RelayedTlsHandler(tls));
        }
        var unused = channel.writeAndFlush(RelayResponse.ACCEPTED.encode());
        return Optional.of(nodeId);
    }
}
