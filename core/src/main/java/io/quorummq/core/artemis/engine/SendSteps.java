/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.feature.management.ManagementEngine;
import io.quorummq.core.artemis.feature.management.TailEngine;
import io.quorummq.core.artemis.feature.outbox.OutboxEngine;
import io.quorummq.core.artemis.feature.topic.TopicEngine;
import io.quorummq.core.artemis.limit.ResourceLimitEngine;
import io.quorummq.core.artemis.message.PriorityLimit;
import io.quorummq.core.artemis.message.decode.UnsafeMessageInterceptor;
import io.quorummq.core.artemis.message.unreadable.MessageProbe;
import io.quorummq.core.artemis.protocol.mqtt.MqttEngine;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.catalog.SharedAddressRouter;
import io.quorummq.core.artemis.queue.deadletter.MirroredDeadLetterPlugin;
import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.artemis.queue.plugin.PluginEngine;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.send.ArrivalRules;
import io.quorummq.core.artemis.queue.send.DeletedQueueSendGuard;
import io.quorummq.core.artemis.queue.send.FederationDurabilityPlugin;
import io.quorummq.core.artemis.queue.send.ForwardedSendIds;
import io.quorummq.core.artemis.queue.send.OversizedMessagePlugin;
import io.quorummq.core.artemis.queue.send.ProducerRulesPlugin;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.queue.trace.TraceEngine;
import io.quorummq.core.artemis.split.LoadSampler;
import io.quorummq.core.artemis.split.SplitCheck;
import io.quorummq.core.artemis.tenant.TenantAdmissions;
import io.quorummq.core.artemis.tenant.TenantEngine;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerMessagePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * The steps that a message passes on its way into queues, in their order. No other class of the engine implements
 * Artemis' hooks for sending and routing. In each phase, the Artemis plugins of {@code broker.xml} run first.
 */
final class SendSteps implements ActiveMQServerMessagePlugin {
    private final MessageRouter router;
    private final TenantAdmissions admissions;
    private final Map<Phase, SendStep[]> steps = new EnumMap<>(Phase.class);

    /** The methods of {@link SendStep}. */
    enum Phase {
        BEFORE_SEND,
        BEFORE_STORE,
        AFTER_STORE,
        ON_STORE_FAILURE,
        AFTER_SEND,
        ON_SEND_FAILURE
    }

    SendSteps(
            EngineServer server,
            EngineContext context,
            SendPolicy policy,
            UnsafeMessageInterceptor unsafe,
            FederationDurabilityPlugin federation) {
        router = server.router();
        router.recognizeFederationBy(federation::isStoring);
        admissions = context.part(TenantEngine.class).admissions();
        var producerRules = new ProducerRulesPlugin(server, context.queues(), policy, context.clock(), context.level());
        var duplicateIds = server.repeatedSends();
        var deletedQueues = new DeletedQueueSendGuard();
        var arrival = new ArrivalRules(router, policy.limits(), context.clock());
        var trace = context.part(TraceEngine.class).sendStep();
        var events = context.part(PluginEngine.class).sendStep();
        var topicRules = context.part(TopicEngine.class).sendStep();
        var delays = context.part(DelayEngine.class).sendStep();
        var outboxes = context.part(OutboxEngine.class).sendStep();
        var management = context.part(ManagementEngine.class).sendStep();

        // 1. A client's message begins in SessionSendRules, which resolves its address, applies the rate limits and
        // the message policies, and takes out half messages and replies to other shards. Then:
        define(
                Phase.BEFORE_SEND,
                unsafe, // Rejects a core or OpenWire message that is unsafe to decode.
                new MessageProbe(), // Rejects an AMQP message with malformed properties.
                new ForwardedSendIds(), // Removes the duplicate id of an earlier send by the JMS adapter.
                producerRules, // Checks the delay and the limits of the queue, and makes the message durable.
                duplicateIds, // Installs the duplicate id cache of the address.
                server.requestIds(), // Restores the requester's own message id in a reply.
                deletedQueues, // Begins to track the queues of a transaction.
                trace, // Notes the client.
                management, // Notes when a management request began.
                topicRules, // Checks the limits of the queues that subscribe to a topic.
                context.part(MqttEngine.class).sendStep(), // Protects the queue of MQTT sessions.
                context.part(LoadSampler.class), // Samples which login sends to which name.
                outboxes); // Notes the sender of a message for another shard.

        // 2. Artemis checks the permission. The messages of HTTP callers and of the broker itself join after that.
        // 3. Artemis checks the duplicate id and finds the queues. Each copy that a divert or a subscription makes
        // passes 3 and 4 before its original continues with:
        define(
                Phase.BEFORE_STORE,
                new PriorityLimit(), // Limits the priority to the range from 0 to 9.
                duplicateIds, // Notes whether a transacted message has an id.
                new SharedAddressRouter(server), // Keeps a queue and a topic of the same name apart.
                context.part(RetroactiveWildcards.class), // Keeps the copy for a history from wildcards.
                new MirroredDeadLetterPlugin(), // Restores the markers of a mirrored dead letter.
                new OversizedMessagePlugin(server, context.queues()), // Dead-letters one from another broker.
                context.part(DisabledRoutes.class), // Rejects a message that needs an unreadable filter.
                topicRules, // Rejects a message that an unreadable subscription would miss.
                admissions, // Rejects a message for a tenant that is being deleted.
                server.autoDeletion(), // Keeps the queues from being deleted as empty.
                router, // Applies the table in Origin to a message that no queue takes.
                arrival, // Sets the arrival time, and makes a copy durable.
                deletedQueues, // Notes the queues of a transaction.
                context.part(SplitCheck.class).sendStep(), // Notes the tenants of an XA transaction.
                events, // Prepares the events for listeners.
                trace, // Prepares the trace events.
                context.part(TailEngine.class), // Copies the message if somebody watches its queue or topic.
                delays, // Replaces the queues of a delayed message with a bucket.
                outboxes); // Removes the outbox, which has stored the message already.

        // 4. Artemis writes the message to the journal or to a page.
        define(
                Phase.AFTER_STORE,
                deletedQueues, // Fails the send if its queue was deleted meanwhile.
                federation, // Waits until a federated message is durable.
                context.part(ResourceLimitEngine.class).transactions(), // Charges the memory to the transaction.
                events, // Publishes the events once the message is durable.
                trace, // Records the trace events likewise.
                context.part(TailEngine.class), // Shows the copy likewise.
                delays, // Schedules a delayed message likewise.
                admissions, // Keeps the tenant from being deleted until the queue counts the message.
                router); // Accounts for a message that a full address has dropped.
        define(Phase.ON_STORE_FAILURE, admissions, trace);

        // 5. The client gets its response when these steps have run and the writes are durable.
        define(
                Phase.AFTER_SEND,
                duplicateIds, // Holds the response to a retry until the first message is durable.
                trace, // Forgets the client.
                management); // Audits a management request.
        define(Phase.ON_SEND_FAILURE, producerRules, router, duplicateIds, trace);
    }

    private void define(Phase phase, SendStep... inOrder) {
        steps.put(phase, inOrder);
    }

    SendStep[] stepsOf(Phase phase) {
        return Objects.requireNonNull(steps.get(phase));
    }

    private void run(Phase phase, Call call) throws ActiveMQException {
        for (var step : stepsOf(phase)) {
            try {
                call.on(step);
            } catch (Throwable e) {
                MessageHookDispatcher.handleFailure(step, e);
            }
        }
    }

    @Override
    public void beforeSend(
            ServerSession session, @Nullable Transaction tx, Message message, boolean direct, boolean noAutoCreateQueue)
            throws ActiveMQException {
        var address = router.addressOfSend(session, message);
        run(Phase.BEFORE_SEND, step -> step.beforeSend(session, tx, message, address));
    }

    @Override
    public void beforeMessageRoute(Message message, RoutingContext context, boolean direct, boolean rejectDuplicates)
            throws ActiveMQException {
        try {
            run(Phase.BEFORE_STORE, step -> step.beforeStore(message, context));
        } catch (ActiveMQException | RuntimeException e) {
            admissions.onStoreFailure(message);
            router.onRejection(message, context, e);
            throw e;
        }
    }

    @Override
    public void afterMessageRoute(
            Message message, RoutingContext context, boolean direct, boolean rejectDuplicates, RoutingStatus result)
            throws ActiveMQException {
        run(Phase.AFTER_STORE, step -> step.afterStore(message, context, result));
    }

    @Override
    public void onMessageRouteException(
            Message message, RoutingContext context, boolean direct, boolean rejectDuplicates, Exception failure)
            throws ActiveMQException {
        router.onRejection(message, context, failure);
        run(Phase.ON_STORE_FAILURE, step -> step.onStoreFailure(message));
    }

    @Override
    public void afterSend(
            ServerSession session,
            @Nullable Transaction tx,
            Message message,
            boolean direct,
            boolean noAutoCreateQueue,
            RoutingStatus result)
            throws ActiveMQException {
        run(Phase.AFTER_SEND, step -> step.afterSend(session, tx, message, result));
    }

    @Override
    public void onSendException(
            ServerSession session,
            @Nullable Transaction tx,
            Message message,
            boolean direct,
            boolean noAutoCreateQueue,
            Exception failure)
            throws ActiveMQException {
        run(Phase.ON_SEND_FAILURE, step -> step.onSendFailure(session, tx, message, failure));
    }

    private interface Call {
        void on(SendStep step) throws ActiveMQException;
    }
}
