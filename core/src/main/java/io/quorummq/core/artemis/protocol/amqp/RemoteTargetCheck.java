/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.tenant.TenantResolver;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.ActiveMQNonExistentQueueException;
import org.apache.activemq.artemis.api.core.ActiveMQSecurityException;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPException;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPNotFoundException;
import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPSecurityException;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPSessionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.apache.activemq.artemis.utils.RunnableEx;
import org.apache.qpid.proton.amqp.messaging.Target;
import org.apache.qpid.proton.engine.EndpointState;
import org.apache.qpid.proton.engine.Receiver;
import org.jspecify.annotations.Nullable;

/** Asks another shard whether the destination of a new AMQP producer exists, before Artemis opens its link. */
final class RemoteTargetCheck {
    private final AMQPSessionContext session;
    private final RunnableEx question;
    private @Nullable ActiveMQAMQPException rejection;

    private RemoteTargetCheck(AMQPSessionContext session, RunnableEx question) {
        this.session = session;
        this.question = question;
    }

    /** Returns an empty result if this shard knows the answer. The queue of a qualified name is checked with each message. */
    static Optional<RemoteTargetCheck> of(
            AMQPConnectionContext connection, Receiver link, Target target, RemoteEngine remote) throws Exception {
        var isNamed = target.getAddress() != null && !CompositeAddress.isFullyQualified(target.getAddress());
        var others = isNamed
                        && link.getLocalState() == EndpointState.UNINITIALIZED
                        && link.getSession().getLocalState() == EndpointState.ACTIVE
                ? remote.namesOf(connection.getSecurityAuth()).orElse(null)
                : null;
        if (others == null) {
            return Optional.empty();
        }
        var session = connection.getSessionExtension(link.getSession());
        var artemis = session.getSessionSPI();
        var address = artemis.removePrefix(SimpleString.of(target.getAddress()));
        var security = CredentialSecurityManager.of(session.getServer());
        var user = CredentialSecurityManager.idOf(connection.getSecurityAuth());
        if (TenantResolver.isGeneratedName(address.toString())
                && session.getServer().getAddressInfo(address) == null
                && security.owners().hasRanges(security.tenantOf(user))) {
            return Optional.of(
                    new RemoteTargetCheck(session, () -> artemis.checkAddressAndAutocreateIfPossible(address, null)));
        }
        if (!security.owners().isRemote(address.toString()) || !security.isVisibleTo(user, address)) {
            return Optional.empty();
        }
        var stated = Optional.ofNullable(routingTypeOf(target))
                .orElseGet(() -> artemis.getRoutingTypeFromPrefix(SimpleString.of(target.getAddress()), null));
        var destination = others.sends().to(address, stated, stated != null);
        return Optional.of(new RemoteTargetCheck(session, () -> others.sends().check(destination, null)));
    }

    private static @Nullable RoutingType routingTypeOf(Target target) {
        if (AmqpSupport.verifyTargetCapability(target, AmqpSupport.TOPIC_CAPABILITY)) {
            return RoutingType.MULTICAST;
        }
        return AmqpSupport.verifyTargetCapability(target, AmqpSupport.QUEUE_CAPABILITY) ? RoutingType.ANYCAST : null;
    }

    AMQPSessionContext session() {
        return session;
    }

    /** Blocks until the other shard has responded or is unavailable. */
    void ask() throws Exception {
        try {
            question.run();
        } catch (ActiveMQAMQPException e) {
            rejection = e;
        } catch (ActiveMQNonExistentQueueException e) {
            rejection = new ActiveMQAMQPNotFoundException(e.getMessage());
        } catch (ActiveMQSecurityException e) {
            rejection = new ActiveMQAMQPSecurityException(e.getMessage());
        }
    }

    /** Throws the rejection, if there is one, in the form that makes Artemis close the link with it. */
    void throwRejection() {
        if (rejection != null) {
            throw new IllegalStateException(rejection);
        }
    }
}
