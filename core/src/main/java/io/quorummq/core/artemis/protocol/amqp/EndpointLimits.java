/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.ErrorTexts;
import io.quorummq.core.artemis.limit.ConnectionUsage;
import io.quorummq.core.artemis.limit.LimitExceededException;
import io.quorummq.core.artemis.limit.LimitedResource;
import io.quorummq.core.artemis.limit.ResourceLimitEngine;
import io.quorummq.core.artemis.limit.TextLimits;
import io.quorummq.core.artemis.limit.TransactionLimiter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonAbstractReceiver;
import org.apache.activemq.artemis.protocol.amqp.proton.handler.EventHandler;
import org.apache.qpid.proton.amqp.messaging.Terminus;
import org.apache.qpid.proton.amqp.transport.AmqpError;
import org.apache.qpid.proton.amqp.transport.ErrorCondition;
import org.apache.qpid.proton.engine.Connection;
import org.apache.qpid.proton.engine.Delivery;
import org.apache.qpid.proton.engine.Endpoint;
import org.apache.qpid.proton.engine.EndpointState;
import org.apache.qpid.proton.engine.Link;
import org.apache.qpid.proton.engine.Receiver;
import org.apache.qpid.proton.engine.Session;

/**
 * Counts the sessions, links and transactions of one AMQP connection, and reports every exceeded limit as
 * {@code amqp:resource-limit-exceeded}. An endpoint counts until the client has closed it, because Proton keeps it that
 * long.
 *
 * <p>Qpid JMS hangs if the broker ends a session that has just begun. A session that exceeds the limit therefore stays
 * open without being counted, and its links are rejected until there is capacity for it.
 */
final class EndpointLimits implements EventHandler {
    /** The maximum number of sessions over the limit. A connection that opens more is closed. */
    private static final int UNCOUNTED_SESSIONS_MAX = 10;

    private final AMQPConnectionContext connection;
    private final ConnectionUsage usage;
    private final TransactionLimiter transactions;
    private final TextLimits texts;
    private final Map<Session, Set<Link>> counted = new HashMap<>();
    private final Set<Session> uncounted = new HashSet<>();
    private boolean isClosed;

    EndpointLimits(AMQPConnectionContext connection, ConnectionUsage usage, ResourceLimitEngine limits) {
        this.connection = connection;
        this.usage = usage;
        this.transactions = limits.transactions();
        this.texts = limits.texts();
    }

    @Override
    public void onRemoteOpen(Connection opened) {
        if (correctCondition(opened)) {
            opened.setProperties(Map.of(AmqpSupport.CONNECTION_OPEN_FAILED, true));
        }
    }

    @Override
    public void onRemoteOpen(Session session) {
        if (!isOpen(session.getConnection())) {
            usage.countRejection();
            return;
        }
        try {
            count(session);
        } catch (LimitExceededException e) {
            uncounted.add(session);
            if (uncounted.size() > UNCOUNTED_SESSIONS_MAX) {
                session.getConnection().setCondition(conditionOf(e.reason()));
                connection.close(null);
            }
        }
    }

    private boolean isOpen(Connection opened) {
        return !isClosed && opened.getLocalState() == EndpointState.ACTIVE;
    }

    /** Counts the session unless it is counted already, and returns its links. */
    private Set<Link> count(Session session) throws LimitExceededException {
        var links = counted.get(session);
        if (links == null) {
            usage.acquire(LimitedResource.SESSION);
            links = new HashSet<>();
            counted.put(session, links);
            uncounted.remove(session);
        }
        return links;
    }

    /**
     * Counts a new link. If a limit is exceeded, replaces the link initializer set by earlier handlers with one that
     * rejects the link.
     */
    @Override
    public void onInit(Link link) {
        if (link.getLocalState() != EndpointState.UNINITIALIZED) {
            return; // The broker opened this link itself.
        }
        if (!isOpen(link.getSession().getConnection())) {
            usage.countRejection();
            return;
        }
        try {
            texts.checkLabel("link name", withoutAddress(link), usage.connection());
            var links = count(link.getSession());
            usage.acquire(LimitedResource.LINK);
            links.add(link);
        } catch (LimitExceededException e) {
            reject(link, conditionOf(e.reason()));
        }
    }

    /** Qpid JMS appends the address, which has its own limit, to the name of a link. */
    private static String withoutAddress(Link link) {
        var terminus = link instanceof Receiver ? link.getRemoteTarget() : link.getRemoteSource();
        var address = terminus instanceof Terminus named ? Objects.toString(named.getAddress(), "") : "";
        var name = link.getName();
        return name.endsWith(address) ? name.substring(0, name.length() - address.length()) : name;
    }

    private void reject(Link link, ErrorCondition condition) {
        usage.countRejection();
        link.attachments().set(AmqpSupport.AMQP_LINK_INITIALIZER_KEY, Runnable.class, () -> {
            link.setCondition(condition);
            link.close();
        });
    }

    @Override
    public void onRemoteOpen(Link link) {
        correctCondition(link);
    }

    /**
     * Replaces the error condition if it reports an exceeded limit. Artemis reports all unexpected exceptions as
     * internal errors.
     */
    private static boolean correctCondition(Endpoint endpoint) {
        var condition = endpoint.getCondition();
        var limit = ErrorTexts.resourceLimitIn(condition.getDescription())
                .filter(reason -> AmqpError.INTERNAL_ERROR.equals(condition.getCondition()));
        limit.ifPresent(reason -> endpoint.setCondition(conditionOf(reason)));
        return limit.isPresent();
    }

    private static ErrorCondition conditionOf(String reason) {
        return new ErrorCondition(AmqpError.RESOURCE_LIMIT_EXCEEDED, reason);
    }

    @Override
    public void onDelivery(Delivery delivery) {
        if (delivery.getLink().getContext() instanceof CoordinatorLinkHandler coordinator) {
            coordinator.latest().ifPresent(declared -> transactions.track(declared, usage));
        }
    }

    @Override
    public void onRemoteClose(Link link) {
        var links = counted.get(link.getSession());
        if (links != null && links.remove(link)) {
            usage.release(LimitedResource.LINK);
        }
    }

    /** Removes a producer that is detached without being closed. Artemis would keep it until its session ends. */
    @Override
    public void onRemoteDetach(Link link) {
        if (link instanceof Receiver receiver && link.getContext() instanceof ProtonAbstractReceiver producer) {
            producer.getSessionContext().removeReceiver(receiver);
            producer.getSessionContext().getSessionSPI().removeProducer(link.getName());
        }
        onRemoteClose(link);
    }

    @Override
    public void onRemoteClose(Session session) {
        uncounted.remove(session);
        var links = counted.remove(session);
        if (links != null) {
            links.forEach(link -> usage.release(LimitedResource.LINK));
            usage.release(LimitedResource.SESSION);
        }
    }

    @Override
    public void onRemoteClose(Connection closed) {
        releaseAll();
    }

    /** Releases all counted resources. Called on the connection's thread after the connection has closed. */
    void releaseAll() {
        isClosed = true;
        List.copyOf(counted.keySet()).forEach(this::onRemoteClose);
    }
}
