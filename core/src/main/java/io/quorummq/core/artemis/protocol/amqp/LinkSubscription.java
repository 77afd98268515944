/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.protocol.session.SubscriptionRequest;
import io.quorummq.core.artemis.protocol.session.TenantSession;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.activemq.artemis.api.core.ParameterisedAddress;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPSessionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.apache.activemq.artemis.utils.DestinationUtil;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.messaging.Source;
import org.apache.qpid.proton.amqp.messaging.TerminusDurability;
import org.apache.qpid.proton.amqp.messaging.TerminusExpiryPolicy;
import org.apache.qpid.proton.engine.Sender;
import org.jspecify.annotations.Nullable;

/** The subscription that a consumer's link names, if any. */
record LinkSubscription(AMQPSessionContext session, Sender link) {
    static boolean isDurable(Source source) {
        return source.getDurable() != null && source.getDurable() != TerminusDurability.NONE;
    }

    /**
     * Returns whether the client's closing of the link destroys its source. A durable one ends only if the link was attached
     * without a source, or if it is to expire with the link. Libraries also close a link whose opening has timed out, and
     * some cannot detach in any other way.
     */
    static boolean endsWithLink(Sender link) {
        if (!(link.getRemoteSource() instanceof Source source)) {
            return !hasFailed(link);
        }
        var expiresAtOnce = source.getExpiryPolicy() == TerminusExpiryPolicy.LINK_DETACH
                && (source.getTimeout() == null || source.getTimeout().longValue() == 0);
        return !isDurable(source) || source.getDynamic() || expiresAtOnce;
    }

    /** Returns whether the client has ended the link with an error. */
    static boolean hasFailed(Sender link) {
        var error = link.getRemoteCondition();
        return error != null && error.getCondition() != null;
    }

    /** Runs Artemis' opening of the link so that it finds the subscription, however that was spelled. */
    <T> T open(Callable<T> artemis) throws Exception {
        return run(false, artemis);
    }

    /** Works like {@link #open} for the closing of the link. */
    <T> T close(Callable<T> artemis) throws Exception {
        return run(true, artemis);
    }

    private <T> T run(boolean isClosing, Callable<T> artemis) throws Exception {
        var source = link.getRemoteSource() instanceof Source named ? named : null;
        var isSubscription = source == null || isDurable(source) || has(source, AmqpSupport.SHARED);
        var client = isSubscription ? serverSession(session) : Optional.<TenantSession>empty();
        return client.isEmpty()
                ? artemis.call()
                : client.get().subscriptions().expecting(request(source, isClosing), artemis);
    }

    /** Artemis has no accessor for the session of a link, but both have the same operation context. */
    @SuppressWarnings("ReferenceEquality")
    static Optional<TenantSession> serverSession(AMQPSessionContext session) {
        var client = session.getAMQPConnectionContext().getConnectionCallback().getProtonConnectionDelegate();
        return session.getServer().getSessions(client.getID().toString()).stream()
                .filter(any ->
                        any.getSessionContext() == session.getSessionSPI().getSessionContext())
                .map(TenantSession.class::cast)
                .findAny();
    }

    private SubscriptionRequest request(@Nullable Source source, boolean isClosing) {
        var connection = session.getAMQPConnectionContext();
        var clientId = connection.getRemoteContainer();
        var isGlobal = has(source, AmqpSupport.GLOBAL);
        var isShared = has(source, AmqpSupport.SHARED) || (source == null && isGlobal);
        var isVolatile = source != null && !isDurable(source);
        var isCoreNaming = connection.isUseCoreSubscriptionNaming();
        var name = AmqpSupport.createQueueName(isCoreNaming, clientId, link.getName(), isShared, isGlobal, isVolatile);
        // Artemis cuts off even an unshared name at a bar when it closes a link, or opens one without a source.
        var truncatedName = isClosing
                ? AmqpSupport.createQueueName(isCoreNaming, clientId, nameBeforeBar(), isShared, isGlobal, isVolatile)
                : AmqpSupport.createQueueName(
                        isCoreNaming, clientId, link.getName(), isShared || source == null, isGlobal, isVolatile);
        var otherName = otherName(name, isShared, isGlobal, isVolatile);
        if (source == null || source.getAddress() == null) {
            return new SubscriptionRequest(name, truncatedName, otherName, null, null);
        }
        var topic = SimpleString.of(ParameterisedAddress.extractAddress(source.getAddress()));
        return new SubscriptionRequest(
                name,
                truncatedName,
                CompositeAddress.isFullyQualified(topic) ? name : otherName,
                topic,
                SimpleString.of(filter(source, clientId)));
    }

    private String nameBeforeBar() {
        var bar = link.getName().indexOf('|');
        return bar < 0 ? link.getName() : link.getName().substring(0, bar);
    }

    private SimpleString otherName(SimpleString name, boolean isShared, boolean isGlobal, boolean isVolatile) {
        var connection = session.getAMQPConnectionContext();
        var clientId = connection.getRemoteContainer();
        var isCoreNaming = connection.isUseCoreSubscriptionNaming();
        if (isVolatile) {
            return isCoreNaming || isGlobal
                    ? name
                    : AmqpSupport.createQueueName(true, clientId, link.getName(), true, false, false)
                            .concat(":shared-volatile");
        }
        if (isShared || !link.getName().contains("|")) {
            return AmqpSupport.createQueueName(!isCoreNaming, clientId, link.getName(), isShared, isGlobal, false);
        }
        // The core naming would cut off an unshared name at a bar.
        return isCoreNaming || isGlobal || clientId == null || clientId.isEmpty()
                ? name
                : DestinationUtil.createQueueNameForSubscription(true, clientId, link.getName());
    }

    private boolean has(@Nullable Source source, Symbol capability) {
        return source == null
                ? AmqpSupport.verifyDesiredCapability(link, capability)
                : AmqpSupport.verifySourceCapability(source, capability);
    }

    /** Returns the text that Artemis makes of the source's filters. */
    @SuppressWarnings("unchecked") // The filter map of proton-j is a raw type.
    private static @Nullable String filter(Source source, String clientId) {
        var entry =
                AmqpSupport.findFilter((Map<Symbol, Object>) source.getFilter(), AmqpSupport.JMS_SELECTOR_FILTER_IDS);
        var selector = entry == null ? null : String.valueOf(entry.getValue().getDescribed());
        if (AmqpSupport.findFilter(source.getFilter(), AmqpSupport.NO_LOCAL_FILTER_IDS) == null) {
            return selector;
        }
        var ofOthers = MessageUtil.CONNECTION_ID_PROPERTY_NAME + "<>'" + clientId + "'";
        return selector == null ? ofOthers : selector + " AND " + ofOthers;
    }
}
