/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import static org.apache.activemq.artemis.protocol.amqp.connect.federation.AMQPFederationConstants.FEDERATION_ADDRESS_RECEIVER;
import static org.apache.activemq.artemis.protocol.amqp.connect.federation.AMQPFederationConstants.FEDERATION_EVENT_LINK;
import static org.apache.activemq.artemis.protocol.amqp.connect.federation.AMQPFederationConstants.FEDERATION_QUEUE_RECEIVER;

import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.feature.remote.RemoteNames;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport;
import org.apache.activemq.artemis.protocol.amqp.proton.handler.EventHandler;
import org.apache.activemq.artemis.utils.RunnableEx;
import org.apache.qpid.proton.engine.EndpointState;
import org.apache.qpid.proton.engine.Link;
import org.apache.qpid.proton.engine.Sender;

/**
 * Opens the consumer links of an AMQP connection with {@link DrainingSender}s, which complete a client's drain request
 * only when its credit is used up or no messages are left for it.
 */
final class DrainingSenderInstaller implements EventHandler {
    private final RemoteEngine remote;
    private final BlockingSteps steps;
    private final InstantSource clock;
    private final AMQPConnectionContext connection;
    private final BiConsumer<ServerConsumer, MessageReference> refusals;

    DrainingSenderInstaller(
            ActiveMQProtonRemotingConnection client,
            BiConsumer<ServerConsumer, MessageReference> refusals,
            RemoteEngine remote,
            BlockingSteps steps,
            InstantSource clock) {
        this.clock = clock;
        this.steps = steps;
        this.remote = remote;
        this.connection = client.getAmqpConnection();
        this.refusals = refusals;
    }

    /** Attaches a link initializer, which Artemis runs instead of opening the link itself. */
    @Override
    public void onInit(Link link) throws Exception {
        if (link instanceof Sender sender && !isBrokerLink(link)) {
            var others = link.getLocalState() == EndpointState.UNINITIALIZED
                    ? remote.namesOf(connection.getSecurityAuth())
                    : Optional.<RemoteNames>empty();
            link.attachments()
                    .set(
                            AmqpSupport.AMQP_LINK_INITIALIZER_KEY,
                            Runnable.class,
                            others.isPresent() ? inTwoSteps(sender, others.get()) : () -> open(sender));
        }
    }

    private Runnable inTwoSteps(Sender sender, RemoteNames others) throws Exception {
        var session = connection.getSessionExtension(sender.getSession());
        var controller = new SuspendingController(session, sender, steps, others);
        var link = new DrainingSender(connection, sender, session, refusals, clock, controller);
        RunnableEx prepare = () -> {
            sender.setSource(sender.getRemoteSource());
            sender.setTarget(sender.getRemoteTarget());
            LinkRoutingHandler.addRequestedRoutingType(sender, session.getSessionSPI(), Optional.of(others));
            if (sender.getRemoteSource() == null) {
                others.searchingThoroughly(() -> controller.prepare(link));
            } else {
                controller.prepare(link);
            }
        };
        return new BlockingSteps.Initializer(session, prepare, () -> {
            try {
                session.addSender(sender, link);
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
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
            LinkRoutingHandler.addRequestedRoutingType(sender, opened.getSessionSPI(), Optional.empty());
            opened.addSender(
                    sender, (session, link) -> new DrainingSender(connection, link, session, refusals, clock, null));
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
