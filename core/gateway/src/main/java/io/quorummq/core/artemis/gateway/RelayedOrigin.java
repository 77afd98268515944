/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import java.util.Optional;

/** Handles a connection that another node relays to this one. It is never relayed a second time. */
final class RelayedOrigin implements PendingConnection.Origin {
    private final PendingConnection connection;
    private final RelayRequest request;

    RelayedOrigin(PendingConnection connection, RelayRequest request) {
        this.connection = connection;
        this.request = request;
    }

    /** Delays the response while the engine may be about to open, so that the other node need not poll. */
    @Override
    @SuppressWarnings("ReferenceEquality")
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
        var pipeline = channel.pipeline();
        var last = pipeline.context(connection).name();
        client.setAddressesOf(channel);
        var _ = channel.writeAndFlush(RelayResponse.ACCEPTED_WITH_CHUNKS.encode());
        pipeline.addBefore(last, null, new RelayChunks.Encoder(RelayPacing.install(channel)::isStreaming));
        var tls = client.tls();
        if (tls != null) {
            pipeline.addBefore(last, ClientHandshake.TLS_HANDLER, new RelayedTlsHandler(tls));
        }
        return Optional.of(request.nodeId());
    }
}
