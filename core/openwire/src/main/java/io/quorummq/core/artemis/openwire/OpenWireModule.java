/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.artemis.connection.flow.IncomingFlowControl;
import io.quorummq.core.artemis.connection.flow.UnconfirmedProducers;
import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.message.convert.ProtocolDelivery;
import io.quorummq.core.artemis.message.convert.RequestIdTranslator;
import io.quorummq.core.artemis.protocol.reconnect.ReconnectRegistry;
import io.quorummq.core.artemis.protocol.session.OpenWireSupport;
import io.quorummq.core.artemis.protocol.session.ProtocolRules;
import io.quorummq.core.artemis.protocol.session.SessionNameResolver;
import io.quorummq.core.artemis.protocol.session.SubscriptionClaims;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.storage.commit.DeferredResponses;
import io.quorummq.core.artemis.storage.message.ConversionSizeLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.management.CoreNotificationType;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireInterceptor;
import org.apache.activemq.artemis.core.protocol.openwire.amq.AMQSession;
import org.apache.activemq.artemis.core.server.ActivateCallback;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;
import org.apache.activemq.openwire.OpenWireFormat;
import org.apache.activemq.openwire.OpenWireFormatFactory;

/** Assembles the parts of this module for the engine. */
public final class OpenWireModule implements OpenWireSupport {
    private final OpenWireCallerTracker callers = new OpenWireCallerTracker();
    private final OpenWireDuplicateBypass.NewIds newIds = new OpenWireDuplicateBypass.NewIds();

    @Override
    public byte[] greeting() {
        var factory = new OpenWireFormatFactory();
        factory.setCacheEnabled(false); // This is the only option that the engine changes.
        var format = (OpenWireFormat) factory.createWireFormat();
        try {
            return OpenWireCommands.encode(format, format.getPreferedWireFormatInfo());
        } catch (IOException e) {
            throw new UncheckedIOException("Failed to encode the OpenWire greeting", e);
        }
    }

    @Override
    public void install(
            ActiveMQServer server,
            EngineContext context,
            DeferredResponses responses,
            ReconnectRegistry reconnects,
            IncomingFlowControl flow) {
        var security = CredentialSecurityManager.of(server);
        var connections = new OpenWireConnections(reconnects, flow);
        var advisories = new OpenWireReplyAdvisories(server, security);
        var claims = new SubscriptionClaims(server, context.level(), context.unreadableItems());
        // Each interceptor sees a command after those before it have changed it.
        List.<OpenWireInterceptor>of(
                        connections,
                        new UnsupportedClassicFeatures(),
                        new OpenWireProducerCheck(security),
                        callers,
                        new OpenWireConsumerClientIds(server, security, claims),
                        advisories,
                        new OpenWireMessageValidator(new ConversionSizeLimit(context.budget()).convertedBytesMax()),
                        OpenWireDuplicateBypass::inspect,
                        new OpenWireTemporaryLookup(server, context.part(RemoteEngine.class)),
                        OpenWireBranches.interceptor(server),
                        OpenWireAck.splitter())
                .forEach(server.getServiceRegistry()::addIncomingInterceptor);
        List.of(
                        OpenWireDispatcher.interceptor(server, advisories),
                        new OpenWireComposites(server),
                        new OpenWireErrors())
                .forEach(server.getServiceRegistry()::addOutgoingInterceptor);
        server.registerBrokerPlugins(List.of(new OpenWireClientIdCheck(server, responses), connections));
        server.registerActivateCallback(new ActivateCallback() {
            @Override
            public void activated() {
                // This follows the interceptors of broker.xml, which may read the body.
                server.getRemotingService()
                        .addIncomingInterceptor((OpenWireInterceptor) OpenWireMessageValidator::detachIfLarge);
                watchPermissions(server);
            }
        });
    }

    /** Watches for Artemis' own check of an anonymous producer, which has no other hook. */
    private static void watchPermissions(ActiveMQServer server) {
        server.getManagementService().addNotificationListener(notification -> {
            if (notification.getType() == CoreNotificationType.SECURITY_PERMISSION_VIOLATION) {
                UnconfirmedProducers.onEarlyRejection(server, "the user lacks a permission for the destination");
            }
        });
    }

    @Override
    public ProtocolRules rules(SessionNameResolver names, RemotingConnection connection) {
        return new OpenWireRules(names.server(), names, connection);
    }

    @Override
    public ProtocolDelivery delivery(
            SessionCallback session, RequestIdTranslator ids, Predicate<MessageReference> isRewound) {
        var classic = (AMQSession) session;
        return new OpenWireDelivery(
                new OpenWireDeliveryConverter(ids),
                new OpenWireDuplicateBypass(classic.getConnection(), isRewound, newIds),
                classic);
    }

    @Override
    public Optional<XaCaller> xaCaller() {
        return callers.xaCaller();
    }

    @Override
    public Optional<RemotingConnection> unconfirmedSender() {
        return callers.unconfirmedSender();
    }
}
