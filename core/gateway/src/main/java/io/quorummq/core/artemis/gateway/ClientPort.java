/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.channel.Channel;
import io.quorummq.core.artemis.gateway.login.LoginScanner;
import io.quorummq.core.artemis.gateway.login.OpeningSettings;
import java.time.InstantSource;

/** The port of one acceptor, on which clients connect. */
final class ClientPort {
    private final AcceptorSettings settings;
    private final Network network;
    private final Router router;
    private final InstantSource clock;
    private final ThrottledLog log;
    private final PortListener listener;

    ClientPort(AcceptorSettings settings, Network network, Router router, InstantSource clock) {
        this.settings = settings;
        this.network = network;
        this.router = router;
        this.clock = clock;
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

    @SuppressWarnings("ReferenceEquality")
    private boolean isServedBy(ShardRouter shard) {
        var local = shard.localAcceptor(settings.name());
        return shard.route() != Route.CLOSED && (local == null ? settings.startsAutomatically() : local.isOpen());
    }

    /** On the leader of the only shard, a connection starts on the engine's thread, so that it need not be moved there. */
    private void accept(Channel channel) {
        settings.configure(channel);
        var routing = router.loginRouting();
        var shard = routing == null ? router.shard(0) : null;
        var local = shard == null ? null : shard.localAcceptor(settings.name());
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
        channel.pipeline().addLast(new ClientHandshake(settings, log, connection::identified));
        if (routing != null) {
            var opening = new OpeningSettings(settings.logins(), routing::needsPasswords, routing::nodeId, clock);
            var reader = new LoginReader(connection, new LoginScanner(opening), routing, router);
            connection.awaitLogin(reader);
            channel.pipeline().addLast(reader);
        }
        channel.pipeline().addLast(connection);
        var _ = loop.register(channel);
    }
}
