/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.demo;

import static io.quorummq.demo.DemoStepRunner.expect;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.ReceivedMessage;
import io.quorummq.endpoints.ClusterEndpoints;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * Demonstrates the main features on a running node or cluster: one queue shared by three protocols, leases, delays and
 * deletes. It uses real clients over the real ports, and stops at the first step that fails.
 */
record FeatureDemo(
        ClusterEndpoints access,
        DemoStepRunner steps,
        InstantSource clock,
        LongSupplier nanoTime,
        RandomGenerator random) {
    private static final String QUEUE = "demo-orders";
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration DELAY = Duration.ofSeconds(1);
    private static final Duration VISIBILITY = Duration.ofSeconds(2);
    /** Long enough for messages to be handled in time even on a heavily loaded machine. */
    private static final Duration VISIBILITY_LONG = Duration.ofMinutes(1);

    private static final CmqClientSettings PATIENT = new CmqClientSettings(16, 1024, Duration.ofMinutes(1), 4);
    private static final int HANDLE_REFUSED = 4430;

    void run() throws Exception {
        var endpoint = access.cmq().get(0);
        steps.title("Connect, using the same credential for all protocols");
        try (var cmq = steps.step(
                        "CMQ:  an HTTP client that signs its requests to " + endpoint,
                        () -> new CmqClient(endpoint, access.credential(), PATIENT, clock, random));
                var core = steps.step(
                        "core: an Artemis JMS client logs in at " + access.shortCoreUri(),
                        () -> DemoJmsClient.core(access));
                var amqp = steps.step(
                        "AMQP: a Qpid JMS client logs in at " + access.shortAmqpUri(),
                        () -> DemoJmsClient.amqp(access))) {
            shareOneQueue(cmq, core, amqp);
            delay(cmq);
            visibility(cmq);
            new TopicDemo(steps, cmq, QUEUE).run(amqp);
            cleanUp(cmq);
        }
    }

    private void shareOneQueue(CmqClient cmq, DemoJmsClient core, DemoJmsClient amqp) throws Exception {
        steps.title("One queue, three protocols: each message is sent with one protocol and received with another");
        steps.step("CMQ:  CreateQueue " + QUEUE, () -> {
            var id = await(cmq.createQueue(QUEUE, visibility(VISIBILITY_LONG)));
            expect("CreateQueue returns a queue ID", id.startsWith("queue-"));
            return id;
        });
        steps.step(
                "CMQ:  SendMessage 'sent by HTTP'", () -> await(cmq.sendMessage(QUEUE, "sent by HTTP", Duration.ZERO)));
        steps.step("core: received 'sent by HTTP'", () -> received("sent by HTTP", core.receive(QUEUE, LONG)));
        steps.step("core: sent 'sent by core JMS'", () -> {
            core.send(QUEUE, "sent by core JMS");
            return true;
        });
        steps.step("AMQP: received 'sent by core JMS'", () -> received("sent by core JMS", amqp.receive(QUEUE, LONG)));
        steps.step("AMQP: sent 'sent by AMQP'", () -> {
            amqp.send(QUEUE, "sent by AMQP");
            return true;
        });
        var message = steps.step("CMQ:  ReceiveMessage returns 'sent by AMQP'", () -> {
            var found = await(cmq.receiveMessage(QUEUE, LONG));
            received("sent by AMQP", found.map(ReceivedMessage::body));
            return found.orElseThrow();
        });
        steps.step(
                "CMQ:  DeleteMessage with its receipt handle",
                () -> await(cmq.deleteMessage(QUEUE, message.receiptHandle())));
        steps.step("CMQ:  the queue is empty again", () -> expectCounts(cmq, 0, 0, 0));
    }

    private void delay(CmqClient cmq) throws Exception {
        steps.title("A delayed message");
        var sentAt = nanoTime.getAsLong();
        steps.step("CMQ:  SendMessage with delaySeconds=1", () -> await(cmq.sendMessage(QUEUE, "later", DELAY)));
        steps.step(
                "CMQ:  the message is counted as delayed",
                () -> expectBefore(sentAt, DELAY, () -> expectCounts(cmq, 0, 0, 1)));
        steps.step("CMQ:  a long-polling ReceiveMessage returns it once it is due", () -> {
            var found = await(cmq.receiveMessage(QUEUE, LONG));
            received("later", found.map(ReceivedMessage::body));
            var waited = Duration.ofNanos(nanoTime.getAsLong() - sentAt);
            expect(
                    "the message is delayed by at least " + DELAY.toMillis() + " ms (actual: " + waited.toMillis()
                            + " ms)",
                    waited.compareTo(DELAY) >= 0);
            return await(cmq.deleteMessage(QUEUE, found.orElseThrow().receiptHandle()));
        });
    }

    private void visibility(CmqClient cmq) throws Exception {
        steps.title("The visibility timeout, set to " + VISIBILITY.toSeconds() + " s");
        steps.step("CMQ:  SendMessage 'handle me'", () -> {
            await(cmq.setQueueAttributes(QUEUE, visibility(VISIBILITY)));
            return await(cmq.sendMessage(QUEUE, "handle me", Duration.ZERO));
        });
        var first = steps.step("CMQ:  the message is received and becomes invisible to other consumers", () -> {
            var begun = nanoTime.getAsLong();
            var found = await(cmq.receiveMessage(QUEUE, LONG))
                    .orElseThrow(
                            () -> new DemoFailure("no message was received over CMQ although the demo had sent one"));
            expect("dequeue count", 1, found.dequeueCount());
            expectBefore(begun, VISIBILITY, () -> expectCounts(cmq, 0, 1, 0));
            // Give the next receive plenty of time to handle the message.
            await(cmq.setQueueAttributes(QUEUE, visibility(VISIBILITY_LONG)));
            return found;
        });
        var second = steps.step("CMQ:  the message is not deleted in time, so it is redelivered", () -> {
            var found = await(cmq.receiveMessage(QUEUE, LONG))
                    .orElseThrow(() -> new DemoFailure("the message was not redelivered after its visibility timeout"));
            expect("message ID", first.msgId(), found.msgId());
            expect("dequeue count", 2, found.dequeueCount());
            return found;
        });
        steps.step("CMQ:  the first receipt handle is now rejected", () -> {
            expect("error code", HANDLE_REFUSED, errorCode(cmq.deleteMessage(QUEUE, first.receiptHandle())));
            return true;
        });
        steps.step("CMQ:  the second receipt handle deletes the message", () -> {
            var reply = await(cmq.deleteMessage(QUEUE, second.receiptHandle()));
            expectCounts(cmq, 0, 0, 0);
            return reply;
        });
    }

    private void cleanUp(CmqClient cmq) throws Exception {
        steps.title("Clean up");
        steps.step("CMQ:  DeleteQueue " + QUEUE, () -> {
            var reply = await(cmq.deleteQueue(QUEUE));
            expect(
                    "queues with that name",
                    0L,
                    await(cmq.listQueue(QUEUE, 0, 50)).totalCount());
            return reply;
        });
    }

    private static Map<String, String> visibility(Duration timeout) {
        return Map.of("visibilityTimeout", Long.toString(timeout.toSeconds()));
    }

    /**
     * Checks a condition that holds only for a short time. A failure is ignored if that time has already passed, as can
     * happen on a busy machine.
     */
    private boolean expectBefore(long begun, Duration moment, Runnable look) {
        try {
            look.run();
        } catch (DemoFailure failure) {
            if (nanoTime.getAsLong() - begun < moment.toNanos()) {
                throw failure;
            }
        }
        return true;
    }

    private static boolean expectCounts(CmqClient cmq, long active, long leased, long delayed) {
        var queue = await(cmq.queueAttributes(QUEUE));
        expect("visible messages", active, queue.activeMessages());
        expect("invisible messages", leased, queue.inactiveMessages());
        expect("delayed messages", delayed, queue.delayedMessages());
        return true;
    }

    static boolean received(String promised, Optional<String> found) {
        expect("message body", promised, found.orElse("(nothing)"));
        return true;
    }

    private static int errorCode(CompletableFuture<?> call) {
        try {
            call.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof CmqErrorResponseException rejection) {
                return rejection.code();
            }
            throw e;
        }
        return 0;
    }

    static <T> T await(CompletableFuture<T> call) {
        try {
            return call.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw e;
        }
    }
}
