/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.half;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.message.convert.DurabilityUpgrade;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.send.ProducerRulesPlugin;
import io.quorummq.core.artemis.security.DelegatedLogin;
import io.quorummq.core.artemis.storage.commit.DeferredResponses;
import io.quorummq.core.queue.QueueAttribute;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerSession;

/**
 * Lets JMS and AMQP producers prepare, commit and roll back half (transactional) messages through two message
 * properties. Check-backs, which ask the producer for a missing decision, are sent to the message's reply-to queue.
 */
public final class JmsHalfMessageHandler {
    static final String ID = "CMQ_TRANSACTION_ID";
    private static final String STEP = "CMQ_TRANSACTION";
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

    /**
     * Returns whether the message is a prepare, commit or rollback request. The queue's attribute is checked first, to
     * avoid decoding the properties of every AMQP message.
     */
    public static boolean isTransactionRequest(GateQueue queue, Message message) {
        var record = queue.rules().record();
        return record.isPresent() && QueueAttribute.TRANSACTION.of(record.get().attributes()) == 1 && hasStep(message);
    }

    /** Returns whether a queue with transactions would take the message for a prepare, commit or rollback request. */
    public static boolean hasStep(Message message) {
        return message.containsProperty(STEP);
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
                .putStringProperty(STEP, "query")
                .putStringProperty(ID, key)
                .putStringProperty(QUEUE, queue);
    }
}
