/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.torture.load.LoadSubscription.Kind;
import java.util.HashMap;
import java.util.Map;

/**
 * Creates the topic and the CMQ subscriptions of the fault-injection test and counts their
 * messages, using the CMQ HTTP API.
 */
final class LoadTopic {
    static final String NAME = LoadQueues.PREFIX + "news";
    /** The dead-letter queue for messages that the failing endpoint never accepted. */
    static final String GIVEN_UP = LoadQueues.PREFIX + "given-up";

    private static final Map<String, String> LEASE =
            Map.of("visibilityTimeout", Long.toString(LoadQueues.LEASE.toSeconds()));

    private final CmqCaller caller;
    private final PushEndpoint endpoint;

    LoadTopic(CmqCaller caller, PushEndpoint endpoint) {
        this.caller = caller;
        this.endpoint = endpoint;
    }

    /**
     * Creates the topic, queues and subscriptions, and opens the push endpoint. Those of an earlier load are reused and
     * redirected to this load's endpoint.
     */
    void create() throws Exception {
        endpoint.open();
        caller.callIdempotent(cmq -> cmq.call("CreateTopic", Map.of("topicName", NAME)));
        caller.callIdempotent(cmq -> cmq.createQueue(GIVEN_UP, LEASE));
        for (var subscription : LoadSubscription.values()) {
            if (subscription.kind() == Kind.QUEUE) {
                caller.callIdempotent(cmq -> cmq.createQueue(subscription.targetName(), LEASE));
                subscribe(subscription, Map.of("protocol", "queue", "endpoint", subscription.targetName()));
            } else if (subscription.kind() == Kind.PUSH) {
                subscribe(subscription, push(subscription));
            }
        }
    }

    /**
     * Returns the parameters of a push subscription. An endpoint that recovers from a long failure must receive its
     * backlog within seconds, so it does not use exponential backoff.
     */
    private Map<String, String> push(LoadSubscription subscription) {
        var target = new HashMap<>(Map.of("protocol", "http", "endpoint", endpoint.urlOf(subscription)));
        target.put("notifyContentFormat", "SIMPLIFIED");
        if (subscription == LoadSubscription.PUSH_FAILING) {
            target.putAll(Map.of("notifyStrategy", "BACKOFF_RETRY", "deadLetterQueueName", GIVEN_UP));
        }
        return target;
    }

    private void subscribe(LoadSubscription subscription, Map<String, String> target) throws Exception {
        var parameters = new HashMap<>(target);
        parameters.putAll(named(subscription));
        if (!subscription.tag().isEmpty()) {
            parameters.put("filterTag.1", subscription.tag());
        }
        caller.callIdempotent(cmq -> cmq.call("Subscribe", parameters));
        caller.callIdempotent(cmq -> cmq.call("SetSubscriptionAttributes", parameters));
    }

    private static Map<String, String> named(LoadSubscription subscription) {
        return Map.of("topicName", NAME, "subscriptionName", subscription.label());
    }

    /** Returns the number of pending messages across all subscriptions, excluding the one whose endpoint is failing. */
    long remainingMessages() throws Exception {
        var left = messages("GetTopicAttributes", Map.of("topicName", NAME)) + LoadQueues.messages(caller, GIVEN_UP);
        if (endpoint.isFailing()) {
            left -= messages("GetSubscriptionAttributes", named(LoadSubscription.PUSH_FAILING));
        }
        for (var subscription : LoadSubscription.values()) {
            if (subscription.kind() == Kind.QUEUE) {
                left += LoadQueues.messages(caller, subscription.targetName());
            }
        }
        return left;
    }

    private long messages(String action, Map<String, String> parameters) throws Exception {
        return caller.call(cmq -> cmq.call(action, parameters)).number("msgCount");
    }
}
