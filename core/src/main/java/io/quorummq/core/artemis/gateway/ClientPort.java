/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.channel.Channel;

/** The port of one acceptor, on which clients connect. */
final class ClientPort {
    private final AcceptorSettings settings;
    private final Network network;
    private final Router router;
    private final ThrottledLog log;
    private final PortListener listener;

    ClientPort(AcceptorSettings settings, Network network, Router router) {
        this.settings = settings;
        this.network = network;
        this.router = router;
        this.log = router.newLog();
        this.listener = new PortListener(settings.endpoint(), address -> {}, network, log, this::accept);
    }

    AcceptorSettings settings() {
        return settings;
    }

    PortListener listener() {
        return listener;
    }

    /** Only the leader knows whether an acceptor was started or stopped through management. */
    boolean shouldListen() {
        return router.shards().stream().anyMatch(this::isServedBy);
    }

    private boolean isServedBy(ShardRouter shard) {
        var local = shard.localAcceptor(settings.name());
        return shard.route() != Route.CLOSED && (local == null ? settings.startsAutomatically() : local.isOpen());
    }

    /** On the leader, a connection starts on the engine's thread, so that it need not be moved there. */
    private void accept(Channel channel) {
        settings.configure(channel);
        var shard = router.shard(0);
        var local = shard.localAcceptor(settings.name());
        var loop = local == null ? null : local.nextLoop();
        if (loop == null) {
            loop = network.nextLoop();
            Network.limitReads(channel);
        }
        var connection = new PendingConnection(
                channel,
                settings,
                network,
                router,
                shard,
                pending -> new RelayAttempts(pending, settings, router, log));
        channel.pipeline().addLast(new ClientHandshake(settings, log, connection::identified), connection);
        var unused = loop.register(channel);
    }
}
