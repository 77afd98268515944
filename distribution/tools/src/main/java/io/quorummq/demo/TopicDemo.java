/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.demo;

import static io.quorummq.demo.DemoStepRunner.expect;
import static io.quorummq.demo.FeatureDemo.received;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqReply;
import io.quorummq.cmqclient.ReceivedMessage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Demonstrates topics: a message that is published once reaches a queue, a JMS subscriber and an HTTP endpoint, each
 * with its own filter.
 */
final class TopicDemo {
    private static final String TOPIC = "demo-news";
    private static final Duration LONG = Duration.ofSeconds(30);

    private final DemoStepRunner steps;
    private final CmqClient cmq;
    private final String queue;

    /**
     * Creates the demo.
     *
     * @param queue an existing empty queue, which is empty again afterward
     */
    TopicDemo(DemoStepRunner steps, CmqClient cmq, String queue) {
        this.steps = steps;
        this.cmq = cmq;
        this.queue = queue;
    }

    void run(DemoJmsClient jms) throws Exception {
        steps.title("A topic: one published message reaches a queue, a JMS subscriber and an HTTP endpoint");
        steps.step("CMQ:  CreateTopic " + TOPIC, () -> call("CreateTopic", Map.of()));
        steps.step(
                "CMQ:  Subscribe queue " + queue + " to messages with the tag sport",
                () -> subscribe("to-queue", "queue", queue));
        try (var endpoint = new HttpReceiver();
                var subscriber =
                        steps.step("AMQP: a Qpid JMS client subscribes to all messages", () -> jms.subscribe(TOPIC))) {
            steps.step(
                    "CMQ:  Subscribe " + endpoint.address() + " to messages with the tag sport",
                    () -> subscribe("to-endpoint", "http", endpoint.address()));
            steps.step("CMQ:  PublishMessage 'rain', then 'goal' with the tag sport", () -> {
                call("PublishMessage", Map.of("msgBody", "rain"));
                return call("PublishMessage", Map.of("msgBody", "goal", "msgTag.1", "sport"));
            });
            steps.step("AMQP: received 'rain' and 'goal'", () -> {
                received("rain", Optional.ofNullable(subscriber.receiveBody(String.class, LONG.toMillis())));
                return received("goal", Optional.ofNullable(subscriber.receiveBody(String.class, LONG.toMillis())));
            });
            steps.step("HTTP: the endpoint received 'goal'", () -> received("goal", endpoint.next(LONG)));
            steps.step("CMQ:  ReceiveMessage from " + queue + " returns only 'goal'", () -> {
                var found = FeatureDemo.await(cmq.receiveMessage(queue, LONG));
                received("goal", found.map(ReceivedMessage::body));
                FeatureDemo.await(cmq.deleteMessage(queue, found.orElseThrow().receiptHandle()));
                expect(
                        "remaining messages",
                        0L,
                        FeatureDemo.await(cmq.queueAttributes(queue)).activeMessages());
                return true;
            });
            steps.step("CMQ:  Unsubscribe both", () -> {
                call("Unsubscribe", Map.of("subscriptionName", "to-endpoint"));
                return call("Unsubscribe", Map.of("subscriptionName", "to-queue"));
            });
        }
        steps.step("CMQ:  DeleteTopic " + TOPIC, () -> call("DeleteTopic", Map.of()));
    }

    private CmqReply subscribe(String name, String protocol, String endpoint) {
        return call(
                "Subscribe",
                Map.of(
                        "subscriptionName", name,
                        "protocol", protocol,
                        "endpoint", endpoint,
                        "notifyContentFormat", "SIMPLIFIED",
                        "filterTag.1", "sport"));
    }

    private CmqReply call(String action, Map<String, String> parameters) {
        var all = new HashMap<>(parameters);
        all.put("topicName", TOPIC);
        return FeatureDemo.await(cmq.call(action, all));
    }
}
