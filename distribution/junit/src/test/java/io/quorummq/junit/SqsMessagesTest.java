/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import static io.quorummq.junit.SqsUser.assertFails;
import static io.quorummq.junit.SqsUser.attribute;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.plugin.IncomingMessage;
import io.quorummq.plugin.MessagePolicy;
import io.quorummq.plugin.MessageRejectedException;
import jakarta.jms.JMSException;
import java.io.Serializable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.BatchResultErrorEntry;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeValue;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchResponse;

/** Sends and receives through the SQS API, and shares the messages with JMS. */
final class SqsMessagesTest {
    @RegisterExtension
    static final QuorumMqBroker broker = new QuorumMqBroker().withPlugin(NoSpam.class, Map.of());

    @AutoClose
    private final SqsUser user = SqsUser.of(broker);

    private final SqsClient sqs = user.sqs();

    public static final class NoSpam implements MessagePolicy {
        @Override
        public void check(IncomingMessage message) throws MessageRejectedException {
            if (message.destination().equals("batches") && message.properties().containsKey("spam")) {
                throw new MessageRejectedException("no spam");
            }
        }
    }

    private static SendMessageBatchRequestEntry.Builder entry(String body) {
        return SendMessageBatchRequestEntry.builder().id(body).messageBody(body);
    }

    private SendMessageBatchResponse sendBatch(String url, SendMessageBatchRequestEntry.Builder... entries) {
        return sqs.sendMessageBatch(request -> request.queueUrl(url)
                .entries(Stream.of(entries)
                        .map(SendMessageBatchRequestEntry.Builder::build)
                        .toList()));
    }

    private static final Map<String, MessageAttributeValue> EVERY_TYPE = Map.of(
            "text",
            attribute("String.custom", "grün 😀"),
            "whole",
            attribute("Number", "007"),
            "wide",
            attribute("Number", "5000000000"),
            "fraction",
            attribute("Number", "1.50"),
            "exact",
            attribute("Number", "1.00000000000000000000001"),
            "small",
            attribute("Number.short", "3"),
            "yes",
            attribute("Number.Boolean", "1"),
            "bytes",
            attribute("Binary.gif", "\0\1"),
            "JMSType",
            attribute("String", "reserved"),
            "traceparent",
            attribute("String", "00-1-2-01"));

    @Test
    void attributesReturnExactlyAsTheyWereSentAlsoFromTheDeadLetterQueue() {
        var dead = user.create("exact-dead");
        var url = user.create("exact", "RedrivePolicy", user.redrivePolicy(dead, 1));
        var sent = sqs.sendMessage(request -> request.queueUrl(url)
                .messageBody("body")
                .messageAttributes(EVERY_TYPE)
                .messageGroupId("fair")
                .messageSystemAttributesWithStrings(Map.of(
                        "AWSTraceHeader",
                        MessageSystemAttributeValue.builder()
                                .dataType("String")
                                .stringValue("Root=1")
                                .build())));

        var first = user.next(url);
        user.setVisibility(url, first, 0);
        var second = user.next(dead);

        assertThat(List.of(first, second)).allSatisfy(message -> {
            assertThat(message.messageAttributes()).isEqualTo(EVERY_TYPE);
            assertThat(UUID.fromString(message.messageId())).hasToString(sent.messageId());
            assertThat(message.attributesAsStrings())
                    .containsEntry("AWSTraceHeader", "Root=1")
                    .containsEntry("MessageGroupId", "fair");
        });
        assertThat(second.attributesAsStrings())
                .containsEntry("DeadLetterQueueSourceArn", user.attributes(url).get("QueueArn"));
    }

    @Test
    void jmsSelectsByAttributes() throws JMSException {
        var url = user.create("to-jms");
        user.send(url, "other");
        sqs.sendMessage(request -> request.queueUrl(url).messageBody("wanted").messageAttributes(EVERY_TYPE));

        try (var jms = broker.connectionFactory().createContext()) {
            var message = jms.createConsumer(jms.createQueue("to-jms"), "whole = 7 AND fraction > 1.4 AND yes")
                    .receive(30_000);

            assertThat(message.getBody(String.class)).isEqualTo("wanted");
            assertThat(message.getJMSType()).isNull();
            var values = new ArrayList<>();
            for (var name : List.of("text", "whole", "wide", "fraction", "exact", "small", "yes", "traceparent")) {
                values.add(message.getObjectProperty(name));
            }
            assertThat(values)
                    .containsExactly(
                            "grün 😀",
                            7,
                            5_000_000_000L,
                            1.5,
                            "1.00000000000000000000001",
                            (short) 3,
                            true,
                            "00-1-2-01");
        }
    }

    @Test
    void jmsMessagesArriveWithTypedAttributes() {
        var url = user.create("from-jms");
        try (var jms = broker.connectionFactory().createContext()) {
            var queue = jms.createQueue("from-jms");
            jms.createProducer()
                    .setJMSCorrelationID("c1")
                    .setProperty("s", "x")
                    .setProperty("z", true)
                    .setProperty("b", (byte) 1)
                    .setProperty("h", (short) 2)
                    .setProperty("i", 3)
                    .setProperty("l", 4L)
                    .setProperty("f", 0.5f)
                    .setProperty("d", 0.25)
                    .send(queue, "text");
            jms.createProducer()
                    .send(queue, new byte[] {-1, 0})
                    .send(queue, Map.<String, Object>of("k", 1))
                    .send(queue, (Serializable) 5);
        }

        var messages = Stream.generate(() -> user.next(url)).limit(4).toList();

        assertThat(messages.getFirst().messageAttributes())
                .isEqualTo(Map.of(
                        "JMS_SQSCorrelationID",
                        attribute("String", "c1"),
                        "s",
                        attribute("String", "x"),
                        "z",
                        attribute("String.boolean", "true"),
                        "b",
                        attribute("Number.byte", "1"),
                        "h",
                        attribute("Number.short", "2"),
                        "i",
                        attribute("Number.int", "3"),
                        "l",
                        attribute("Number.long", "4"),
                        "f",
                        attribute("Number.float", "0.5"),
                        "d",
                        attribute("Number.double", "0.25")));
        assertThat(messages).map(Message::body).startsWith("text", "/wA=", "{\"k\":1}");
        assertThat(messages)
                .map(message -> message.messageAttributes().get("JMS_SQSMessageType"))
                .containsExactly(null, attribute("String", "byte"), null, attribute("String", "object"));
    }

    @Test
    void bytesOfAmazonsJmsLibraryAreBytesForJms() {
        var url = user.create("bytes");
        for (var i = 0; i < 2; i++) {
            sqs.sendMessage(request -> request.queueUrl(url)
                    .messageBody("aGk=")
                    .messageAttributes(Map.of("JMS_SQSMessageType", attribute("String", "byte"))));
        }

        assertThat(user.next(url).body()).isEqualTo("aGk=");
        try (var jms = broker.connectionFactory().createContext()) {
            assertThat(jms.createConsumer(jms.createQueue("bytes")).receiveBody(byte[].class, 30_000))
                    .asString()
                    .isEqualTo("hi");
        }
    }

    @ParameterizedTest
    @CsvSource({"body, 1048560", "String, 1048300", "Binary, 1048300"})
    void anyPartMayTakeTheWholeMessageSize(String part, int bytes) {
        var url = user.create("large-" + part + ".fifo", "ContentBasedDeduplication", "true");
        var text = "\"".repeat(bytes);
        var body = part.equals("body") ? text : "x";
        var attributes = switch (part) {
            case "body" -> Map.of("n", attribute("Number", "1.5"));

            default -> Map.of("n".repeat(256), attribute(part, text));
        };

        sqs.sendMessage(request -> request.queueUrl(url)
                .messageBody(body)
                .messageAttributes(attributes)
                .messageGroupId("g".repeat(128)));
        broker.restart();

        var message = user.next(url);
        assertThat(message.body().equals(body) && message.messageAttributes().equals(attributes))
                .isTrue();
        assertFails("InvalidParameterValue", "at most 1048576", () -> user.send(url, "x".repeat(1_048_577), "g", "1"));
        assertFails(
                "InvalidParameterValue",
                "reserved names",
                () -> sqs.sendMessage(request -> request.queueUrl(url)
                        .messageBody("x")
                        .messageGroupId("g")
                        .messageAttributes(Map.of("JMSx", attribute("String", text)))));
        var lines = broker.cmq()
                .call("ExportMessages", Map.of("queueName", "large-" + part + ".fifo", "state", "all"))
                .join()
                .text("lines");
        assertThat(lines.lines().map(String::length)).isNotEmpty().allMatch(length -> length < 780_000);
    }

    @Test
    void batchReportsItsBadEntriesAndStoresTheOthersInOrder() {
        var url = user.create("batches");

        var result = sendBatch(
                url,
                entry("a"),
                entry("late").delaySeconds(901),
                entry("b"),
                entry("control").messageBody("\1"),
                entry("spam").messageAttributes(Map.of("spam", attribute("String", "1"))),
                entry("nan").messageAttributes(Map.of("n", attribute("Number", "x"))),
                entry("c"));

        assertThat(result.failed())
                .map(failed -> failed.id() + " " + failed.code())
                .containsExactlyInAnyOrder(
                        "late InvalidParameterValue",
                        "control InvalidMessageContents",
                        "spam InvalidParameterValue",
                        "nan InvalidParameterValue");
        assertThat(user.poll(url)).map(Message::body).containsExactly("a", "b", "c");
        assertFails("BatchEntryIdsNotDistinct", "Id=a", () -> sendBatch(url, entry("a"), entry("a")));
        assertFails(
                "BatchRequestTooLong",
                "1200000",
                () -> sendBatch(
                        url,
                        entry("a").messageBody("x".repeat(600_000)),
                        entry("b").messageBody("x".repeat(600_000))));
    }

    @Test
    void handleDeletesAfterItsLeaseUntilTheNextReceive() {
        var url = user.create("slow");
        user.send(url, "slow");
        var slow = user.next(url);
        broker.advance(Duration.ofSeconds(31));
        user.delete(url, slow);
        assertThat(user.poll(url)).isEmpty();

        user.send(url, "superseded");
        var superseded = user.next(url);
        broker.advance(Duration.ofSeconds(31));
        var latest = user.next(url);
        user.delete(url, superseded);
        assertFails("InvalidParameterValue", "not available", () -> user.setVisibility(url, superseded, 5));
        user.setVisibility(url, latest, 0);
        assertThat(user.attributes(url)).containsEntry("ApproximateNumberOfMessages", "1");
        user.delete(url, latest);
        broker.restart();
        assertThat(user.poll(url)).isEmpty();
    }

    @Test
    void lateDeleteIsNotConfirmedIfARestartHasForgottenItsHandle() {
        var url = user.create("forgotten");
        user.send(url, "released");
        var released = user.next(url);
        user.setVisibility(url, released, 0);
        broker.restart();

        assertFails("InvalidParameterValue", "stays in the queue", () -> user.delete(url, released));
    }

    @Test
    void otherQueuesReportAnExpiredLease() {
        broker.cmq().createQueue("classic", Map.of()).join();
        var url = sqs.getQueueUrl(request -> request.queueName("classic")).queueUrl();
        user.send(url, "slow");
        var slow = user.next(url);
        broker.advance(Duration.ofSeconds(31));

        assertFails("InvalidParameterValue", "expired", () -> user.delete(url, slow));
    }

    @Test
    void onlyARedrivePolicyLimitsReceivesAndNoneWaitsForABackOff() {
        var url = user.create("poison", "VisibilityTimeout", "0");
        broker.cmq()
                .setQueueAttributes("poison", Map.of("retryDelayMillis", "600000"))
                .join();
        user.send(url, "poison");

        for (var count = 1; count <= 25; count++) {
            assertThat(user.next(url).attributesAsStrings())
                    .containsEntry("ApproximateReceiveCount", Integer.toString(count));
        }
    }

    @Test
    void queuesDelayAppliesUnlessTheSendNamesOne() {
        var url = user.create("delayed", "DelaySeconds", "600");
        user.send(url, "sqs");
        broker.cmq()
                .call("SendMessage", Map.of("queueName", "delayed", "msgBody", "cmq"))
                .join();
        sqs.sendMessage(request -> request.queueUrl(url).messageBody("now").delaySeconds(0));

        user.delete(url, user.next(url));
        assertThat(user.attributes(url)).containsEntry("ApproximateNumberOfMessagesDelayed", "2");
        broker.advance(Duration.ofSeconds(600));
        assertThat(user.poll(url)).map(Message::body).containsExactly("sqs", "cmq");
    }

    @Test
    void deduplicationIdHoldsForFiveMinutesAlsoOverARestart() {
        var url = user.create("once.fifo");
        var id = "i".repeat(128);
        var first = user.send(url, "first", "g", id);
        user.delete(url, user.next(url));
        broker.advance(Duration.ofSeconds(240));
        broker.restart();

        var repeated = user.send(url, "repeated", "other", id);
        assertThat(repeated.messageId()).isEqualTo(first.messageId());
        assertThat(repeated.sequenceNumber()).isEqualTo(first.sequenceNumber());
        assertThat(user.poll(url)).isEmpty();

        broker.advance(Duration.ofSeconds(61));
        var later = user.send(url, "later", "g", id);
        assertThat(later.messageId()).isNotEqualTo(first.messageId());
        assertThat(later.sequenceNumber()).isGreaterThan(first.sequenceNumber());
        assertThat(user.next(url).messageId()).isEqualTo(later.messageId());
    }

    @Test
    void contentIsComparedWithinItsGroupAndWithinOneBatch() {
        var url =
                user.create("content.fifo", "ContentBasedDeduplication", "true", "DeduplicationScope", "messageGroup");

        sendBatch(
                url,
                entry("a").messageGroupId("1"),
                entry("a").id("again").messageGroupId("1"),
                entry("a").id("other").messageGroupId("2"));
        broker.cmq()
                .call("SendMessage", Map.of("queueName", "content.fifo", "msgBody", "a", "groupId", "1"))
                .join();

        assertThat(user.attributes(url)).containsEntry("ApproximateNumberOfMessages", "2");
    }

    @Test
    void concurrentRepeatsStoreOneMessage() {
        var url = user.create("racing.fifo");

        try (var senders = Executors.newFixedThreadPool(8)) {
            var sends = IntStream.range(0, 160)
                    .mapToObj(i -> CompletableFuture.supplyAsync(
                            () -> user.send(url, "x", "g", "id" + i / 8).messageId(), senders))
                    .toList();
            assertThat(sends.stream().map(CompletableFuture::join).distinct()).hasSize(20);
        }
        assertThat(user.attributes(url)).containsEntry("ApproximateNumberOfMessages", "20");
    }

    @Test
    void receiveTakesSeveralOfAGroupWhichThenWaitsForAllOfThemEvenForJms() {
        var url = user.create("ordered.fifo");
        IntStream.range(0, 12).forEach(i -> user.send(url, "m" + i, "g", "id" + i));

        var batch = user.poll(url);
        assertThat(batch)
                .map(Message::body)
                .isEqualTo(IntStream.range(0, 10).mapToObj(i -> "m" + i).toList());
        batch.subList(0, 8).forEach(message -> user.delete(url, message));
        user.setVisibility(url, batch.get(9), 0);
        assertThat(user.poll(url)).isEmpty();
        user.setVisibility(url, batch.get(8), 0);
        var again = user.next(url);
        assertThat(again.body()).isEqualTo("m8");

        assertFails("InvalidParameterValue", "expired", () -> user.delete(url, batch.get(8)));
        user.delete(url, batch.getFirst());
        try (var jms = broker.connectionFactory().createContext()) {
            var consumer = jms.createConsumer(jms.createQueue("ordered.fifo"), "JMSXGroupID = 'g'");
            assertThat(consumer.receiveNoWait()).isNull();
            user.delete(url, again);
            assertThat(Stream.generate(() -> consumer.receiveBody(String.class, 30_000))
                            .limit(3))
                    .containsExactly("m9", "m10", "m11");
        }
    }

    @Test
    void fifoSendNeedsItsIdsAndHasNoDelay() {
        var url = user.create("strict.fifo");

        assertFails("MissingParameter", "MessageGroupId", () -> user.send(url, "x"));
        user.set(url, "DelaySeconds", "900");
        user.send(url, "first", "g", "first");
        assertFails("InvalidParameterValue", "overtake", () -> user.set(url, "DelaySeconds", "0"));
        assertFails(
                "InvalidParameterValue",
                "ContentBasedDeduplication",
                () -> sqs.sendMessage(
                        request -> request.queueUrl(url).messageBody("x").messageGroupId("g")));
        assertThat(sendBatch(
                                url,
                                entry("x")
                                        .messageGroupId("g")
                                        .messageDeduplicationId("1")
                                        .delaySeconds(1))
                        .failed())
                .hasSize(1);
    }

    @Test
    void batchesOfHandlesFailOneByOne() {
        var url = user.create("handles");
        sendBatch(url, entry("a"), entry("b"));
        var handles = user.poll(url).stream().map(Message::receiptHandle).toList();

        var changed = sqs.changeMessageVisibilityBatch(request -> request.queueUrl(url)
                .entries(
                        ChangeMessageVisibilityBatchRequestEntry.builder()
                                .id("0")
                                .receiptHandle(handles.getFirst())
                                .visibilityTimeout(0)
                                .build(),
                        ChangeMessageVisibilityBatchRequestEntry.builder()
                                .id("1")
                                .receiptHandle(handles.getLast())
                                .visibilityTimeout(43_201)
                                .build()));
        var deleted = sqs.deleteMessageBatch(request -> request.queueUrl(url)
                .entries(
                        DeleteMessageBatchRequestEntry.builder()
                                .id("0")
                                .receiptHandle("nonsense")
                                .build(),
                        DeleteMessageBatchRequestEntry.builder()
                                .id("1")
                                .receiptHandle(handles.getLast())
                                .build()));

        assertThat(changed.failed()).map(BatchResultErrorEntry::id).containsExactly("1");
        assertThat(deleted.failed()).map(BatchResultErrorEntry::code).containsExactly("ReceiptHandleIsInvalid");
        broker.advance(Duration.ofMinutes(1));
        assertThat(user.poll(url)).map(Message::body).containsExactly("a");
    }
}
