/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Publishes the messages of the fault-injection test to a topic through the CMQ HTTP API.
 */
final class HttpPublishingClient implements SendingClient {
    private final CmqCaller caller;
    private final LoadDestination topic;

    HttpPublishingClient(CmqCaller caller, LoadDestination topic) {
        this.caller = caller;
        this.topic = topic;
    }

    @Override
    public List<String> copiesOf(String producer) {
        return topic.copiesOf(producer);
    }

    @Override
    public void send(String body, Duration delay) throws Exception {
        publish("PublishMessage", Map.of("msgBody", body));
    }

    @Override
    public void sendAtomically(List<String> bodies, Duration delay, Runnable beforeCommit) throws Exception {
        beforeCommit.run();
        publish("BatchPublishMessage", numbered("msgBody.", bodies));
    }

    private void publish(String action, Map<String, String> bodies) throws Exception {
        var parameters = numbered("msgTag.", topic.tags());
        parameters.putAll(bodies);
        parameters.put("topicName", topic.name());
        caller.call(cmq -> cmq.call(action, parameters));
    }

    private static Map<String, String> numbered(String name, List<String> values) {
        var parameters = new HashMap<String, String>();
        for (int n = 0; n < values.size(); n++) {
            parameters.put(name + (n + 1), values.get(n));
        }
        return parameters;
    }

    @Override
    public void sendOnce(String body, String id) {
        throw new UnsupportedOperationException(
                "CMQ supports duplicate detection IDs only for messages sent to queues");
    }

    /** Does nothing, because the next call already goes to another node. */
    @Override
    public void recover() {}

    @Override
    public void close() {}
}
