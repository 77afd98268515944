/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import static org.apache.activemq.artemis.protocol.amqp.connect.federation.AMQPFederationConstants.FEDERATION_CONTROL_LINK;
import static org.apache.activemq.artemis.protocol.amqp.connect.federation.AMQPFederationConstants.FEDERATION_EVENT_LINK;

import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.feature.remote.RemoteNames;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.tenant.SendRateLimits;
import java.util.Optional;
import java.util.function.Function;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ParameterisedAddress;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPSessionCallback;
import org.apache.activemq.artemis.protocol.amqp.broker.ProtonProtocolManager;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport;
import org.apache.activemq.artemis.protocol.amqp.proton.handler.EventHandler;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.apache.qpid.proton.amqp.messaging.Source;
import org.apache.qpid.proton.amqp.messaging.Target;
import org.apache.qpid.proton.engine.Link;
import org.apache.qpid.proton.engine.Receiver;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records on each message whether it is addressed to a queue or a topic. For an AMQP message, the producer's link can
 * determine the routing type.
 */
final class LinkRoutingHandler implements EventHandler {
    private static final Logger LOG = LoggerFactory.getLogger(LinkRoutingHandler.class);

    private final AMQPConnectionContext connection;
    private final Function<@Nullable SimpleString, SendRateLimits> rates;
    private final SendPolicy policy;
    private final RemoteEngine remote;

    LinkRoutingHandler(
            AMQPConnectionContext connection,
            Function<@Nullable SimpleString, SendRateLimits> rates,
            SendPolicy policy,
            RemoteEngine remote) {
        this.remote = remote;
        this.rates = rates;
        this.policy = policy;
        this.connection = connection;
    }

    @Override
    public void onInit(Link link) throws Exception {
        if (link instanceof Receiver receiver
                && link.getRemoteTarget() instanceof Target target
                && !isBrokerLink(receiver, target)) {
            var check =
                    RemoteTargetCheck.of(connection, receiver, target, remote).orElse(null);
            Runnable open = () -> open(receiver, check);
            link.attachments()
                    .set(
                            AmqpSupport.AMQP_LINK_INITIALIZER_KEY,
                            Runnable.class,
                            check == null ? open : new BlockingSteps.Initializer(check.session(), check::ask, open));
        }
    }

    /**
     * Adds the routing type that a consumer's link requests to an address that so far has only the other type. Artemis
     * would reject the consumer, although it allows producers to use both types.
     */
    static void addRequestedRoutingType(Link link, AMQPSessionCallback session, Optional<RemoteNames> others)
            throws Exception {
        if (!(link.getRemoteSource() instanceof Source source) || source.getAddress() == null || source.getDynamic()) {
            return;
        }
        var isTopic = AmqpSupport.verifySourceCapability(source, AmqpSupport.TOPIC_CAPABILITY);
        if (!isTopic && !AmqpSupport.verifySourceCapability(source, AmqpSupport.QUEUE_CAPABILITY)) {
            return;
        }
        var type = isTopic ? RoutingType.MULTICAST : RoutingType.ANYCAST;
        var name = SimpleString.of(
                CompositeAddress.extractAddressName(ParameterisedAddress.extractAddress(source.getAddress())));
        var known = session.getAddress(name);
        var remote = others.filter(names -> names.isRemote(session.removePrefix(name)));
        try {
            if (remote.isPresent()) {
                remote.get().addRoutingType(session.removePrefix(name), type);
            } else if (known != null
                    && !known.isTemporary()
                    && !known.getRoutingTypes().contains(type)) {
                session.checkAddressAndAutocreateIfPossible(name, type);
            }
        } catch (ActiveMQException refused) {
            LOG.debug(
                    "Failed to add a routing type to address {} ({}); the consumer will be rejected",
                    name,
                    type,
                    refused);
        }
    }

    private static boolean isBrokerLink(Receiver receiver, Target target) {
        return AmqpSupport.verifyDesiredCapability(receiver, FEDERATION_CONTROL_LINK)
                || AmqpSupport.verifyDesiredCapability(receiver, FEDERATION_EVENT_LINK)
                || (target.getAddress() != null
                        && target.getAddress().startsWith(ProtonProtocolManager.MIRROR_ADDRESS));
    }

    private void open(Receiver receiver, @Nullable RemoteTargetCheck check) {
        receiver.setSource(receiver.getRemoteSource());
        receiver.setTarget(receiver.getRemoteTarget());
        try {
            connection.getSessionExtension(receiver.getSession()).addReceiver(receiver, (session, link) -> {
                if (check != null) {
                    check.throwRejection();
                }
                return new RateLimitedReceiver(connection, session, link, rates, policy);
            });
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
