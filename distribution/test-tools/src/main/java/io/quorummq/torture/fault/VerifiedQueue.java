/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.cmqclient.ReceivedMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A queue that a fault operates on, together with the messages that it must hold if every action has had exactly its
 * documented effect.
 */
final class VerifiedQueue {
    /** The number of messages that one batch send carries. */
    private static final int FILLING = 16;

    private static final Duration WAIT = Duration.ofSeconds(1);
    /** A visibility timeout that is longer than it takes to delete the received messages. */
    static final String LONG_SECONDS = "600";

    private final QueueAdmin admin;
    private final String name;
    private final String mark;
    private final Set<String> held = new HashSet<>();
    private int sent;

    /**
     * Creates the model of a queue.
     *
     * @param mark a body prefix that distinguishes its messages from all others, including those of earlier queues
     *     with the same name
     */
    VerifiedQueue(QueueAdmin admin, String name, String mark) {
        this.admin = admin;
        this.name = name;
        this.mark = mark;
    }

    String name() {
        return name;
    }

    void create(Map<String, String> attributes) throws Exception {
        admin.perform("create " + name, cmq -> cmq.createQueue(name, attributes));
    }

    void fill() throws Exception {
        var parameters = new HashMap<String, String>();
        parameters.put("queueName", name);
        parameters.put("deduplicationId", mark + sent);
        for (var i = 1; i <= FILLING; i++) {
            var body = mark + sent++;
            parameters.put("msgBody." + i, body);
            held.add(body);
        }
        admin.callWithRetry("send to " + name, cmq -> cmq.call("BatchSendMessage", parameters));
    }

    /** Records a message that was sent to the queue over another protocol. */
    void expect(String body) {
        held.add(body);
    }

    void set(String attribute, String value) throws Exception {
        admin.change(
                cmq -> cmq.setQueueAttributes(name, Map.of(attribute, value)), "set", name, attribute + "=" + value);
    }

    void clear() throws Exception {
        admin.change(cmq -> cmq.clearQueue(name), "clear", name);
        held.clear();
    }

    /** Deletes the queue and then repeats the request, as the documentation advises when a response is lost. */
    void delete() throws Exception {
        admin.change(cmq -> cmq.deleteQueue(name), "delete", name);
        held.clear();
        admin.requireMissing("delete " + name, cmq -> cmq.deleteQueue(name));
        admin.requireMissing("clear " + name, cmq -> cmq.clearQueue(name));
        admin.requireMissing("set " + name, cmq -> cmq.setQueueAttributes(name, Map.of("visibilityTimeout", "9")));
    }

    /** Receives the messages repeatedly until they have all been dead-lettered to the given queue. */
    void deadLetterAll(VerifiedQueue deadLetters) throws Exception {
        set("visibilityTimeout", "1");
        admin.await("the messages of " + name + " have not been dead-lettered", cmq -> {
            receive();
            return admin.messagesIn(name) == 0;
        });
        set("visibilityTimeout", LONG_SECONDS);
        deadLetters.held.addAll(held);
        held.clear();
    }

    private List<ReceivedMessage> receive() throws Exception {
        var messages = admin.callWithRetry("receive from " + name, cmq -> cmq.batchReceiveMessage(name, FILLING, WAIT));
        for (var message : messages) {
            if (!held.contains(message.body())) {
                throw new FaultFailure("queue " + name
                        + " delivered a message that was deleted or belongs to another queue: " + message);
            }
        }
        return messages;
    }

    /** Fails unless the queue soon reports the expected number of messages. */
    void requireExpectedCount() throws Exception {
        admin.await(
                "queue " + name + " does not hold " + held.size() + " messages",
                cmq -> admin.messagesIn(name) == held.size());
    }

    /** Consumes all messages, and fails unless they are exactly the expected ones. */
    void drainAndVerify() throws Exception {
        requireExpectedCount();
        var received = new HashSet<String>();
        var handles = new ArrayList<String>();
        admin.await("queue " + name + " is not empty", cmq -> {
            if (handles.isEmpty()) {
                for (var message : receive()) {
                    received.add(message.body());
                    handles.add(message.receiptHandle());
                }
            }
            if (!handles.isEmpty()) {
                // If the call is too late to delete a message, that message is redelivered.
                cmq.batchDeleteMessage(name, handles).get();
                handles.clear();
            }
            return admin.messagesIn(name) == 0;
        });
        if (!received.equals(held)) {
            throw new FaultFailure("queue " + name + " held " + received + " instead of " + held);
        }
        held.clear();
    }
}
