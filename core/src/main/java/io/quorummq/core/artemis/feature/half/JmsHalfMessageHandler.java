/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.half;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.message.BareSections;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.convert.DurabilityUpgrade;
import io.quorummq.core.artemis.message.unreadable.MessageProbe;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.send.ProducerRulesPlugin;
import io.quorummq.core.artemis.queue.send.SendRejectedException;
import io.quorummq.core.artemis.security.DelegatedLogin;
import io.quorummq.core.artemis.storage.commit.DeferredResponses;
import io.quorummq.core.queue.QueueAttribute;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPMessageBrokerAccessor;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.jspecify.annotations.Nullable;

/**
 * Lets JMS and AMQP producers prepare, commit and roll back half (transactional) messages through two message
 * properties. Check-backs, which ask the producer for a missing decision, are sent to the message's reply-to queue.
 */
public final class JmsHalfMessageHandler {
    static final String ID = "CMQ_TRANSACTION_ID";
    private static final String STEP = "CMQ_TRANSACTION";
    private static final SimpleString CORE_STEP = SimpleString.of(STEP);
    private static final String QUERY = "query";
    private static final String QUEUE = "CMQ_QUEUE";
    private static final int ID_LENGTH_MAX = 256;

    /** Matches the prefix with which core and OpenWire clients mark a destination as a queue. */
    private static final Pattern SCHEME = Pattern.compile("^(temp-)?queue://");

    private final ActiveMQServer server;
    private final ProducerRulesPlugin rules;
    private final DeferredResponses answers;
    private final Function<GateQueue, HalfMessageQueue> queues;

    JmsHalfMessageHandler(
            ActiveMQServer server,
            ProducerRulesPlugin rules,
            DeferredResponses answers,
            Function<GateQueue, HalfMessageQueue> queues) {
        this.server = server;
        this.rules = rules;
        this.answers = answers;
        this.queues = queues;
    }

    /** Returns whether the message is a prepare, commit or rollback request. A check-back is an ordinary message. */
    public static boolean isRequest(Message message) {
        try {
            var step = stepOf(message);
            return step != null
                    && !QUERY.equals(step.toString())
                    && MessageProbe.faultOf(message).isEmpty();
        } catch (RuntimeException | StackOverflowError malformed) {
            return false; // A later step rejects the message for that.
        }
    }

    /** Does not keep the decoded properties of an AMQP message, which would add to its memory in the queue. */
    private static @Nullable Object stepOf(Message message) {
        if (message instanceof AMQPStandardMessage amqp
                && AMQPMessageBrokerAccessor.getDecodedApplicationProperties(amqp) == null) {
            var properties = BareSections.mayHaveProperty(amqp, STEP) ? amqp.getApplicationProperties() : null;
            return properties == null || properties.getValue() == null
                    ? null
                    : properties.getValue().get(STEP);
        }
        return message instanceof ICoreMessage ? message.getObjectProperty(CORE_STEP) : message.getObjectProperty(STEP);
    }

    /** Returns whether the queue has the attribute {@code transaction=1}. */
    public static boolean takesRequests(GateQueue queue) {
        var record = queue.rules().record();
        return record.isPresent() && QueueAttribute.TRANSACTION.of(record.get().attributes()) == 1;
    }

    /** Returns the error for a request to any other destination, which would deliver it as an ordinary message. */
    public static SendRejectedException notTakenBy(SimpleString destination) {
        return new SendRejectedException("the property " + STEP + " is not allowed for " + destination
                + "; allowed: for a queue with the attribute transaction=1");
    }

    /** Returns whether a request carries a new message, as opposed to the decision about one. */
    public static boolean isPreparation(Message request) {
        return "prepare".equals(String.valueOf(request.getObjectProperty(STEP)));
    }

    /** Prepares, commits or rolls back a half message. The session's response is held until the result is durable. */
    public void perform(ServerSession session, GateQueue queue, Message message, boolean isInTransaction)
            throws Exception {
        server.getSecurityStore()
                .check(
                        queue.getAddress(),
                        QueueAddress.isPlain(queue) ? null : queue.getName(),
                        CheckType.SEND,
                        session);
        // The client's own shard has checked the reply queue, which this one may not know.
        if (!(session.getRemotingConnection() instanceof DelegatedLogin)) {
            check(session, message, isInTransaction);
        }
        var step = String.valueOf(message.getObjectProperty(STEP));
        var key = Objects.toString(message.getObjectProperty(ID), "");
        if (key.isEmpty() || key.length() > ID_LENGTH_MAX) {
            throw CmqError.OUT_OF_RANGE.because(ID, key, "1 to " + ID_LENGTH_MAX + " characters");
        }
        var name = new HalfMessage.Sender(Objects.toString(session.getUsername(), ""), "", key);
        var durable = switch (step) {
            case "prepare" -> prepare(session, queue, message, name);
            case "commit", "rollback" -> queues.apply(queue).confirm(name, step.equals("commit"));
            default -> throw CmqError.OUT_OF_RANGE.because(STEP, step, "prepare, commit, rollback");
        };
        answers.holdUntil(durable.thenAccept(done -> {}));
    }

    /** Makes the checks for which the shard of the client's connection is responsible. */
    public void check(ServerSession session, Message request, boolean isInTransaction) throws Exception {
        if (isInTransaction || request.isLargeMessage()) {
            throw CmqError.OPERATION_NOT_ALLOWED.because(
                    STEP,
                    String.valueOf(request.getObjectProperty(STEP)),
                    "only in a non-transacted session, and not for a large (streamed) message");
        }
        if (isPreparation(request) && !replyToOf(request).isEmpty()) {
            server.getSecurityStore().check(SimpleString.of(replyToOf(request)), CheckType.SEND, session);
        }
    }

    private static String replyToOf(Message request) {
        return SCHEME.matcher(Objects.toString(request.getReplyTo(), "")).replaceFirst("");
    }

    private CompletableFuture<?> prepare(
            ServerSession session, GateQueue queue, Message message, HalfMessage.Sender name) throws Exception {
        var replyTo = replyToOf(message);
        if (replyTo.isEmpty()) {
            throw CmqError.MISSING_PARAMETER.naming("JMSReplyTo");
        }
        message.setAddress(queue.getAddress());
        rules.check(session, message, QueueAddress.destinationOf(queue));
        if (!message.isDurable()) {
            DurabilityUpgrade.makeDurable(message);
        }
        // Remove the property, so that a consumer that forwards the message does not prepare it again.
        message.removeProperty(STEP);
        MessageEncoding.update(message);
        return queues.apply(queue).prepare(message, new HalfMessage.Sender(name.account(), replyTo, name.key()));
    }

    static Message query(String key, String queue, long id) {
        return new CoreMessage(id, 256)
                .putStringProperty(STEP, QUERY)
                .putStringProperty(ID, key)
                .putStringProperty(QUEUE, queue);
    }
}
