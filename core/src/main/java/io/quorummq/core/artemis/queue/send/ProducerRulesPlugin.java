/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.Accounts;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.RoutingTypes;
import io.quorummq.core.artemis.message.convert.DurabilityUpgrade;
import io.quorummq.core.artemis.queue.GateQueueRegistry;
import io.quorummq.core.artemis.queue.catalog.QueueLookup;
import io.quorummq.core.artemis.storage.message.MessageIds;
import io.quorummq.core.thread.OffsetClock;
import java.time.InstantSource;
import java.util.Objects;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the rules for producers that use JMS, AMQP or any other Artemis protocol. A message is rejected before it is
 * checked against the duplicate cache or routed, so a rejection leaves no partial state. AMQP producers see the outcome
 * {@code rejected} with {@code amqp:resource-limit-exceeded}, and JMS producers get an exception.
 */
public final class ProducerRulesPlugin implements SendStep {
    private final ActiveMQServer server;
    private final SendPolicy policy;
    private final InstantSource clock;
    private final FeatureLevel level;
    private final DelayRules delays;
    private final ClassicDelayHandler classicDelays;
    private final QueueLookup lookup;

    public ProducerRulesPlugin(
            ActiveMQServer server,
            GateQueueRegistry queues,
            SendPolicy policy,
            InstantSource clock,
            FeatureLevel level) {
        this.level = level;
        this.server = server;
        this.policy = policy;
        this.clock = clock;
        this.delays = new DelayRules(clock, policy.limits().delayMax());
        this.classicDelays = new ClassicDelayHandler(clock);
        this.lookup = new QueueLookup(server, queues);
    }

    @Override
    public void beforeSend(ServerSession session, @Nullable Transaction tx, Message message, SimpleString address)
            throws ActiveMQException {
        try {
            var send = new ClientSend(session, tx, message, address, null, clock);
            var isManagement = address.equals(server.getConfiguration().getManagementAddress());
            policy.check(isManagement ? SendPath.CLIENT_MANAGEMENT : SendPath.CLIENT_BROKER, send);
            prepare(send);
        } catch (ActiveMQException refusal) {
            SendTransaction.fail(session, tx, refusal);
            throw refusal;
        }
    }

    /** Fails the transaction of a message that was rejected later, while it was being routed. */
    @Override
    public void onSendFailure(ServerSession session, @Nullable Transaction tx, Message message, Exception failure) {
        if (failure instanceof SendRejectedException rejection) {
            SendTransaction.fail(session, tx, rejection);
        }
    }

    /** Rejects a message that is sent outside a transaction, or prepares it for being stored. */
    public void check(ServerSession session, Message message, SimpleString address) throws ActiveMQException {
        var send = new ClientSend(session, null, message, address, null, clock);
        policy.check(SendPath.CLIENT_BROKER, send);
        prepare(send);
    }

    /** Validates the message, sets its delivery time and durability, and checks the remaining limits. */
    private void prepare(ClientSend send) throws ActiveMQException {
        var session = send.session();
        var message = send.message();
        var address = send.address();
        var internal = InternalQueues.of(
                CompositeAddress.isFullyQualified(address) ? CompositeAddress.extractQueueName(address) : address);
        if (internal.isPresent()) {
            throw new SendRejectedException("address " + address + " is reserved for the broker, which uses it for "
                    + internal.get().content());
        }
        var offset = OffsetClock.offsetMillis(clock);
        var changed = offset > 0 && !ClassicDelayHandler.isClassic(session) && delays.shift(message, offset);
        changed |= classicDelays.apply(session, message);
        changed |= delays.apply(message);
        MessageIds.forgetOrigin(message);
        if (message.hasScheduledDeliveryTime() && level.allows(FeatureLevel.MESSAGE_IDS)) {
            MessageIds.noteSender(message, Accounts.idOf(Objects.toString(session.getValidatedUser(), "")));
        }
        OversizedMessagePlugin.claimIfBridged(message);
        var target = lookup.targetOf(message, address);
        if (target.isPresent()) {
            var queue = target.get();
            policy.check(queue.isTemporary() ? SendPath.UNLIMITED : SendPath.CLIENT_QUEUE, send.withQueue(queue));
            if (queue.isTemporary()) {
                return;
            }
        }
        changed |= makeDurable(message, address);
        policy.check(SendPath.CLIENT_STORAGE, send);
        if (changed) {
            MessageEncoding.update(message);
        }
    }

    /**
     * Makes a non-durable message to a queue durable. AMQP messages are non-durable by default, so they would be
     * accepted from memory and lost with the node.
     */
    private boolean makeDurable(Message message, SimpleString address) throws ActiveMQException {
        if (message.isDurable() || policy.limits().storesAsSent(address.toString())) {
            return false;
        }
        var known = server.getAddressInfo(address);
        var hasQueue = known == null
                || (!known.isTemporary() && known.getRoutingTypes().contains(RoutingType.ANYCAST));
        if (!hasQueue || RoutingTypes.of(message) == RoutingType.MULTICAST) {
            return false;
        }
        DurabilityUpgrade.makeDurable(message);
        return true;
    }
}
