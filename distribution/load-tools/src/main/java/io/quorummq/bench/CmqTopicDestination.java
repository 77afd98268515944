/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.cmqclient.CmqClient;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * A CMQ destination that is a topic created for one benchmark round. Each of its subscriptions delivers to a separate
 * queue.
 */
final class CmqTopicDestination implements CmqBenchDestination {
    private final CmqClient client;
    private final String name;
    private final int subscriptions;
    private final Deque<Runnable> undo = new ArrayDeque<>();

    /** Initializes the destination without creating anything on the server. */
    CmqTopicDestination(CmqClient client, String name, int subscriptions) {
        this.client = client;
        this.name = name;
        this.subscriptions = subscriptions;
    }

    /**
     * Creates the topic, queues and subscriptions. Fails if the topic or a queue already exists, because the final
     * cleanup must not delete other users' messages.
     */
    @Override
    public void create() {
        var topic = Map.of("topicName", name);
        client.call("CreateTopic", topic).join();
        undo.push(() -> client.call("DeleteTopic", topic).join());
        for (int n = 1; n <= subscriptions; n++) {
            var queue = name + "-" + n;
            client.createQueue(queue, Map.of()).join();
            undo.push(() -> client.deleteQueue(queue).join());
            var subscription = Map.of("topicName", name, "subscriptionName", queue);
            var parameters = new HashMap<>(subscription);
            parameters.putAll(Map.of("protocol", "queue", "endpoint", queue));
            client.call("Subscribe", parameters).join();
            undo.push(() -> client.call("Unsubscribe", subscription).join());
        }
    }

    @Override
    public CompletableFuture<?> send(int producer, List<String> bodies, Duration delay) {
        var parameters = new HashMap<>(Map.of("topicName", name));
        if (bodies.size() == 1) {
            parameters.put("msgBody", bodies.get(0));
            return client.call("PublishMessage", parameters);
        }
        for (int n = 0; n < bodies.size(); n++) {
            parameters.put("msgBody." + (n + 1), bodies.get(n));
        }
        return client.call("BatchPublishMessage", parameters);
    }

    @Override
    public String describeUnconsumed() {
        return "deleted with the topic and its " + subscriptions + (subscriptions == 1 ? " queue" : " queues");
    }

    /** Deletes everything that was created, including the messages. */
    @Override
    public void delete() {
        while (!undo.isEmpty()) {
            undo.pop().run();
        }
    }
}
