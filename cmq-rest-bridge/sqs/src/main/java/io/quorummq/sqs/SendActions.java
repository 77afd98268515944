/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.sqs;

import io.quorummq.core.message.DeduplicationId;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.SendBatch;
import io.quorummq.rest.action.Reply;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** Sends one message, or a batch whose valid entries are stored together and in order. */
final class SendActions {
    static final int BYTES_MAX = 1 << 20;
    static final int DELAY_SECONDS_MAX = 900;

    private static final String TRACE_HEADER = "AWSTraceHeader";
    private static final int TRACE_HEADER_LENGTH_MAX = 1000;

    private final CmqQueue queue;
    private final boolean isFifo;
    private final String requestId;
    private final SendBatch accepted;

    private SendActions(SqsCall call) {
        queue = call.queues().getToSend(call.queueName());
        isFifo = QueueSettings.isFifo(queue.queue());
        accepted = queue.batch();
        requestId = call.params().all().getOrDefault(SqsCall.REQUEST_ID, "");
    }

    private record Entry(SqsMessage message, int bytes, Duration delay) {
        Entry(SqsMessage message, Duration delay) {
            this(message, message.size(), delay);
        }
    }

    static CompletionStage<Reply> single(SqsCall call) {
        var send = new SendActions(call);
        var message = send.accept(send.read(call.input()));
        return send.accepted.send().thenApply(ids -> Reply.of(send.result(message, ids.getFirst())));
    }

    static CompletionStage<Reply> batch(SqsCall call) {
        var send = new SendActions(call);
        var batch = new Batch(call.input());
        var entries = batch.each(batch.items(), send::read);
        var bytes = entries.stream().mapToLong(item -> item.value().bytes()).sum();
        if (bytes > BYTES_MAX) {
            throw SqsError.BATCH_REQUEST_TOO_LONG.because("bytes of all messages", bytes, "at most " + BYTES_MAX);
        }
        var messages = batch.each(entries, send::accept);
        return send.accepted.send().thenApply(ids -> {
            for (var i = 0; i < ids.size(); i++) {
                batch.succeed(messages.get(i), send.result(messages.get(i).value(), ids.get(i)));
            }
            return batch.reply();
        });
    }

    private Entry read(SqsInput input) {
        var body = input.required("MessageBody");
        if (!isXml(body)) {
            throw SqsError.INVALID_MESSAGE_CONTENTS.explained(
                    "The body has a character that SQS forbids; allowed: #x9, #xA, #xD, #x20 to #xD7FF, #xE000 to #xFFFD and #x10000 to #x10FFFF");
        }
        var system = new TreeMap<String, String>();
        MessageAttribute.parseAll(input.object("MessageSystemAttributes")).forEach((name, attribute) -> {
            if (!name.equals(TRACE_HEADER)
                    || !attribute.type().equals("String")
                    || attribute.value().length() > TRACE_HEADER_LENGTH_MAX) {
                throw SqsError.INVALID_PARAMETER_VALUE.because(
                        "MessageSystemAttributes",
                        name,
                        TRACE_HEADER + " as a String of up to " + TRACE_HEADER_LENGTH_MAX + " characters");
            }
            system.put(name, attribute.value());
        });
        token(input, SqsMessage.GROUP).ifPresent(group -> system.put(SqsMessage.GROUP, group));
        var delay = input.within("DelaySeconds", 0, DELAY_SECONDS_MAX);
        var id = token(input, SqsMessage.DEDUPLICATION);
        if (isFifo) {
            system.put(SqsMessage.GROUP, input.required(SqsMessage.GROUP));
            system.put(SqsMessage.DEDUPLICATION, id.orElseGet(() -> idOfContent(body)));
            if (delay.orElse(0) > 0) {
                throw SqsError.INVALID_PARAMETER_VALUE.because(
                        "DelaySeconds",
                        delay.get(),
                        "none, because the messages of a FIFO queue have the queue's delay");
            }
        } else if (id.isPresent()) {
            throw SqsError.INVALID_PARAMETER_VALUE.because(SqsMessage.DEDUPLICATION, id.get(), "only in a FIFO queue");
        }
        // A repeated send must get the ID of the first.
        var nonce = isFifo ? Integer.toHexString(Objects.hashCode(system.get(SqsMessage.DEDUPLICATION))) : requestId;
        return new Entry(
                new SqsMessage(body, MessageAttribute.parseAll(input.object("MessageAttributes")), system, nonce),
                delay.filter(_ -> !isFifo).map(Duration::ofSeconds).orElseGet(queue::defaultDelay));
    }

    private String idOfContent(String body) {
        if (!QueueAttribute.CONTENT_DEDUPLICATION.isOn(queue.queue().attributes())) {
            throw SqsError.INVALID_PARAMETER_VALUE.explained(
                    "The queue must have ContentBasedDeduplication, or the message a " + SqsMessage.DEDUPLICATION);
        }
        return DeduplicationId.ofContent(body).value();
    }

    private static Optional<String> token(SqsInput input, String name) {
        var text = input.text(name);
        if (text.isPresent() && !DeduplicationId.isValid(text.get())) {
            throw SqsError.INVALID_PARAMETER_VALUE.because(
                    name, text.get(), "1 to 128 letters, digits and punctuation marks of ASCII");
        }
        return text;
    }

    static boolean isXml(String text) {
        for (var i = 0; i < text.length(); i++) {
            var c = text.charAt(i);
            if (c >= ' ' && c < Character.MIN_SURROGATE) {
                continue;
            }
            if (Character.isSupplementaryCodePoint(text.codePointAt(i))) {
                i++;
            } else if (c < ' ' ? c != '\t' && c != '\n' && c != '\r' : Character.isSurrogate(c) || c >= 0xFFFE) {
                return false;
            }
        }
        return true;
    }

    private SqsMessage accept(Entry entry) {
        var message = entry.message();
        var attributes = queue.queue().attributes();
        queue.limits().checkMessageBytes(entry.bytes(), attributes.maxMessageBytes());
        accepted.add(
                message.toStored(entry.delay(), QueueAttribute.ORDERED_GROUPS.isOn(attributes)),
                Optional.ofNullable(message.system().get(SqsMessage.DEDUPLICATION))
                        .map(DeduplicationId::new));
        return message;
    }

    private Map<String, Object> result(SqsMessage message, MessageId id) {
        var members = new LinkedHashMap<String, Object>();
        members.put("MessageId", message.id(id));
        members.put("MD5OfMessageBody", message.digest());
        if (!message.attributes().isEmpty()) {
            members.put("MD5OfMessageAttributes", MessageAttribute.digestOf(message.attributes()));
        }
        var trace = message.system().get(TRACE_HEADER);
        if (trace != null) {
            members.put(
                    "MD5OfMessageSystemAttributes",
                    MessageAttribute.digestOf(new TreeMap<>(Map.of(TRACE_HEADER, MessageAttribute.ofText(trace)))));
        }
        if (isFifo) {
            members.put("SequenceNumber", sequenceNumber(id));
        }
        return members;
    }

    /** Has the 20 digits of SQS, so that the texts sort as the numbers do. */
    static String sequenceNumber(MessageId id) {
        var digits = id.toString();
        return "1" + "0".repeat(19 - digits.length()) + digits;
    }
}
