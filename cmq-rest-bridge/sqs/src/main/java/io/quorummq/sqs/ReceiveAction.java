/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.sqs;

import io.quorummq.core.message.Delivery;
import io.quorummq.core.queue.CmqQueue;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.message.MessageParams;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Leases up to ten messages, and waits for the first. */
final class ReceiveAction {
    static final int WAIT_SECONDS_MAX = 20;

    private ReceiveAction() {}

    static Map<String, String> routing(SqsInput input) {
        var parameters = new HashMap<>(SqsAction.queue(SqsNames.nameInUrl(input.required("QueueUrl"))));
        input.within("WaitTimeSeconds", 0, WAIT_SECONDS_MAX)
                .ifPresent(seconds -> parameters.put(QueueAttribute.POLLING_WAIT.parameter(), seconds.toString()));
        return parameters;
    }

    static CompletionStage<Reply> receive(SqsCall call) {
        var input = call.input();
        var queue = call.queues().get(call.queueName());
        int max = input.within("MaxNumberOfMessages", 1, Batch.ENTRIES_MAX).orElse(1);
        var visibility = input.within("VisibilityTimeout", 0, LeaseActions.VISIBILITY_SECONDS_MAX)
                .map(Duration::ofSeconds)
                .orElse(queue.queue().attributes().visibilityTimeout());
        var system = Stream.of("AttributeNames", "MessageSystemAttributeNames")
                .flatMap(name -> input.texts(name).stream())
                .collect(Collectors.toSet());
        var wanted = input.texts("MessageAttributeNames");
        return MessageParams.poll(
                        queue,
                        call.params(),
                        call.caller(),
                        wait -> queue.receive(
                                max, wait, visibility, call.caller().clientHost()))
                .thenApply(deliveries -> Reply.of(
                        "Messages",
                        deliveries.stream()
                                .map(delivery -> members(delivery, queue, call.names(), system, wanted))
                                .toList()));
    }

    private static Map<String, Object> members(
            Delivery delivery, CmqQueue queue, SqsNames names, Set<String> system, List<String> wanted) {
        var message = SqsMessage.of(delivery);
        var members = new LinkedHashMap<String, Object>();
        members.put("MessageId", message.id(delivery.originId()));
        members.put(
                "ReceiptHandle",
                new LeaseActions.Receipt(delivery.handle(), delivery.storedId(), delivery.receiveCount()).text());
        members.put("MD5OfBody", message.digest());
        members.put("Body", message.body());
        if (!system.isEmpty()) {
            var all = systemAttributes(delivery, message, queue, names);
            all.keySet().removeIf(name -> !system.contains("All") && !system.contains(name));
            if (!all.isEmpty()) {
                members.put("Attributes", all);
            }
        }
        var attributes = new TreeMap<>(message.attributes());
        attributes.keySet().removeIf(name -> wanted.stream().noneMatch(pattern -> matches(pattern, name)));
        if (!attributes.isEmpty()) {
            var values = new LinkedHashMap<String, Object>();
            attributes.forEach((name, attribute) -> values.put(name, attribute.members()));
            members.put("MD5OfMessageAttributes", MessageAttribute.digestOf(attributes));
            members.put("MessageAttributes", values);
        }
        return members;
    }

    private static boolean matches(String pattern, String name) {
        return pattern.equals(name)
                || pattern.equals("All")
                || pattern.equals("*")
                || (pattern.endsWith(".*") && name.startsWith(pattern.substring(0, pattern.length() - 2)));
    }

    private static Map<String, String> systemAttributes(
            Delivery delivery, SqsMessage message, CmqQueue queue, SqsNames names) {
        var all = new TreeMap<>(message.system());
        all.put("SentTimestamp", Long.toString(delivery.enqueued().toEpochMilli()));
        all.put(
                "ApproximateFirstReceiveTimestamp",
                Long.toString(delivery.firstReceived().toEpochMilli()));
        all.put("ApproximateReceiveCount", Integer.toString(delivery.receiveCount()));
        delivery.deadLetter()
                .ifPresent(cause -> all.put(
                        "DeadLetterQueueSourceArn", names.arn(queue.tenant().nameOf(cause.sourceQueue()))));
        if (QueueSettings.isFifo(queue.queue())) {
            all.put("SequenceNumber", SendActions.sequenceNumber(delivery.id()));
            // The libraries for FIFO queues fail on a message without these, which another protocol may have sent.
            all.putIfAbsent(SqsMessage.GROUP, message.id(delivery.originId()));
            all.putIfAbsent(SqsMessage.DEDUPLICATION, message.id(delivery.originId()));
        }
        return all;
    }
}
