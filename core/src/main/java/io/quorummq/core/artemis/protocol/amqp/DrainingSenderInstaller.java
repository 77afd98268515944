/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import static org.apache.activemq.artemis.protocol.amqp.connect.federation.AMQPFederationConstants.FEDERATION_ADDRESS_RECEIVER;
import static org.apache.activemq.artemis.protocol.amqp.connect.federation.AMQPFederationConstants.FEDERATION_EVENT_LINK;
import static org.apache.activemq.artemis.protocol.amqp.connect.federation.AMQPFederationConstants.FEDERATION_QUEUE_RECEIVER;

import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.feature.remote.RemoteNames;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.tenant.WrongShardException;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ParameterisedAddress;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPSessionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport;
import org.apache.activemq.artemis.protocol.amqp.proton.handler.EventHandler;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.qpid.proton.amqp.messaging.Source;
import org.apache.qpid.proton.amqp.transport.ErrorCondition;
import org.apache.qpid.proton.engine.Link;
import org.apache.qpid.proton.engine.Sender;

/**
 * Opens the consumer links of an AMQP connection with {@link DrainingSender}s, which complete a client's drain request
 * only when its credit is used up or no messages are left for it.
 */
final class DrainingSenderInstaller implements EventHandler {
    private final RemotingConnection client;
    private final RemoteEngine remote;
    private final AMQPConnectionContext connection;
    private final BiConsumer<ServerConsumer, MessageReference> refusals;

    DrainingSenderInstaller(
            ActiveMQProtonRemotingConnection client,
            BiConsumer<ServerConsumer, MessageReference> refusals,
            RemoteEngine remote) {
        this.client = client;
        this.remote = remote;
        this.connection = client.getAmqpConnection();
        this.refusals = refusals;
    }

    /** Attaches a link initializer, which Artemis runs instead of opening the link itself. */
    @Override
    public void onInit(Link link) {
        if (link instanceof Sender sender && !isBrokerLink(link)) {
            link.attachments().set(AmqpSupport.AMQP_LINK_INITIALIZER_KEY, Runnable.class, () -> open(sender));
        }
    }

    private static boolean isBrokerLink(Link link) {
        return Stream.of(FEDERATION_ADDRESS_RECEIVER, FEDERATION_QUEUE_RECEIVER, FEDERATION_EVENT_LINK)
                .anyMatch(capability -> AmqpSupport.verifyDesiredCapability(link, capability));
    }

    private void open(Sender sender) {
        sender.setSource(sender.getRemoteSource());
        sender.setTarget(sender.getRemoteTarget());
        try {
            var opened = connection.getSessionExtension(sender.getSession());
            var obstacle = obstacleTo(sender, opened);
            if (obstacle.isPresent()) {
                reject(sender, obstacle.get());
                return;
            }
            LinkRoutingHandler.addRequestedRoutingType(
                    sender, opened.getSessionSPI(), address -> remoteAt(opened.getServer(), address));
            opened.addSender(sender, (session, link) -> new DrainingSender(connection, link, session, refusals));
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Checks the source in advance, because Artemis would report the session's error as an internal one. */
    private Optional<WrongShardException> obstacleTo(Sender sender, AMQPSessionContext session) {
        if (remote.isEnabled() || !(sender.getRemoteSource() instanceof Source source) || source.getAddress() == null) {
            return Optional.empty();
        }
        var address = SimpleString.of(ParameterisedAddress.extractAddress(source.getAddress()));
        try {
            CredentialSecurityManager.of(session.getServer())
                    .requireLocal(
                            CredentialSecurityManager.userOf(client).orElse(null),
                            session.getSessionSPI().removePrefix(address));
            return Optional.empty();
        } catch (WrongShardException e) {
            return Optional.of(e);
        }
    }

    private Optional<RemoteNames> remoteAt(ActiveMQServer server, SimpleString address) {
        if (!CredentialSecurityManager.of(server).owners().hasRanges()) {
            return Optional.empty();
        }
        return server.getSessions(client.getID().toString()).stream()
                .findAny()
                .flatMap(session ->
                        remote.namesOf(session).filter(names -> names.isRemote(session.removePrefix(address))));
    }

    private void reject(Sender sender, WrongShardException reason) {
        sender.setSource(null);
        sender.setCondition(new ErrorCondition(reason.getAmqpError(), reason.getMessage()));
        connection.runNow(() -> {
            sender.close();
            connection.flush();
        });
    }
}
