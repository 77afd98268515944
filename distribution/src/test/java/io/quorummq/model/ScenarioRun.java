/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import static io.quorummq.model.Feature.DEAD_LETTER;
import static io.quorummq.model.Feature.DUPLICATE_ID;
import static io.quorummq.model.Feature.FULL_QUEUE;
import static io.quorummq.model.Feature.HALF_MESSAGE;
import static io.quorummq.model.Feature.INVALID_CALLS;
import static io.quorummq.model.Feature.LONG_RELEASE;
import static io.quorummq.model.Feature.MISSING_TARGET;
import static io.quorummq.model.Feature.MOVE;
import static io.quorummq.model.Feature.PREPARED;
import static io.quorummq.model.Feature.PUSH;
import static io.quorummq.model.Feature.REDRIVE;
import static io.quorummq.model.Feature.REPLAY;
import static io.quorummq.model.Feature.SHORT_RELEASE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.model.Client.Outcome;
import io.quorummq.model.Client.RejectedException;
import io.quorummq.model.Scenario.Flag;
import io.quorummq.model.Scenario.Removal;
import io.quorummq.push.TestEndpoint;
import io.quorummq.rest.json.JsonValues;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.awaitility.core.ThrowingRunnable;

/** Takes the steps of one scenario, and compares their results with the model. */
final class ScenarioRun {
    private static final Duration POLL_PERIOD = Duration.ofMillis(300);

    private final Scenario scenario;
    private final Topology topology;
    private final Expectation expected;
    private final SplittableRandom random;
    private int sent;
    private Step decision = () -> {};

    ScenarioRun(Scenario scenario, Topology topology, ModelCluster cluster) {
        this.scenario = scenario;
        this.topology = topology;
        this.expected = new Expectation(scenario, cluster);
        this.random = new SplittableRandom(scenario.seed());
    }

    void take(int step) throws Exception {
        var clientStep = step - Scenario.SEND_STEPS;
        if (step < Scenario.SEND_STEPS) {
            decision.run();
            send(nextMessages(step), step == 0);
        } else if (step == Scenario.STEPS - 1) {
            receive();
        } else if (clientStep < scenario.clientSteps().size()) {
            takeClientStep(scenario.clientSteps().get(clientStep), scenario.restingPlace(step - 1));
        }
        if (scenario.has(INVALID_CALLS) && step == 0) {
            tryInvalidCalls();
        }
        if (scenario.removal() != Removal.NONE && step == scenario.removalStep()) {
            remove(scenario.restingPlace(step));
        }
    }

    private List<Outgoing> nextMessages(int step) {
        var sizes = !scenario.size().isHuge()
                ? List.of(scenario.size(), Size.SMALL, scenario.size())
                : step == 0 ? List.of(scenario.size(), Size.SMALL) : List.of(Size.SMALL);
        return sizes.stream()
                .map(size -> new Outgoing(scenario, sent++, size.choose(random)))
                .toList();
    }

    private void send(List<Outgoing> messages, boolean isFirst) throws Exception {
        var producer = topology.producer();
        var target = topology.entrance();
        var decoy = new Outgoing(
                scenario, 99, scenario.size().isHuge() ? 100 : messages.get(0).bytes());
        decision = () -> {};
        if (isFirst && producer instanceof CmqApiClient cmq && scenario.has(HALF_MESSAGE)) {
            var rolledBack = cmq.sendHalf(target, decoy);
            var ids = new ArrayList<String>();
            for (var message : messages) {
                ids.add(cmq.sendHalf(target, message));
            }
            decision = () -> record(messages, () -> {
                cmq.decide(target, rolledBack, false);
                for (var id : ids) {
                    cmq.decide(target, id, true);
                }
            });
        } else if (isFirst && producer instanceof JmsLibraryClient jms && scenario.has(PREPARED)) {
            var xid = new XidImpl(topology.at(0).address().getBytes(UTF_8), 1, new byte[] {1});
            var begun = Instant.now();
            try {
                jms.prepare(xid, target, messages);
                decision = () -> {
                    jms.commit(xid);
                    expected.confirmed(messages, begun);
                };
            } catch (RejectedException e) {
                expected.rejected(messages, e);
            }
        } else if (scenario.has(Flag.TRANSACTED)) {
            record(messages, () -> producer.sendInTransaction(target, messages, decoy));
        } else {
            for (var message : messages) {
                if (record(List.of(message), () -> producer.send(target, message)) && scenario.has(DUPLICATE_ID)) {
                    repeat(message);
                    // The ids must outlive the next disruption, but a removal discards them.
                    decision = scenario.removal() == Removal.NONE ? () -> repeat(message) : decision;
                }
            }
        }
    }

    private boolean record(List<Outgoing> messages, Step send) throws Exception {
        var begun = Instant.now();
        try {
            send.run();
            expected.confirmed(messages, begun);
            return true;
        } catch (RejectedException e) {
            expected.rejected(messages, e);
            return false;
        }
    }

    private void repeat(Outgoing message) throws Exception {
        try {
            topology.producer().send(topology.entrance(), message);
        } catch (RejectedException e) {
            if (!String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT).contains("duplicate")) {
                expected.rejected(List.of(message), e);
            }
        }
    }

    private void takeClientStep(Feature feature, int place) throws Exception {
        if (scenario.endsWith(feature) && expected.wouldKeep()) {
            tryTransfer(feature, topology.at(place));
        } else {
            apply(feature, place);
        }
        if (scenario.endsWith(feature)) {
            expected.transferred();
        }
    }

    /** Tries to pass messages to a target that does not take them. */
    private void tryTransfer(Feature feature, Destination queue) throws Exception {
        awaitCount(queue, expected.count());
        var target = Map.of("targetQueue", topology.last().name());
        if (feature == MOVE && scenario.has(MISSING_TARGET)) {
            assertThatThrownBy(() -> moveOnce(queue, target)).isInstanceOf(RejectedException.class);
        } else if (feature == MOVE) {
            assertThat(moveOnce(queue, target).number("moved"))
                    .as("moved messages")
                    .isZero();
        } else if (scenario.receiver().isHttp()) {
            assertThatThrownBy(() -> topology.rest().receive(queue, 1, Outcome.REJECT, expected.patience()))
                    .isInstanceOf(RejectedException.class);
        } else {
            assertThat(topology.consumer(scenario.receiver(), queue)
                            .receive(queue, 1, Outcome.REJECT, expected.patience()))
                    .hasSize(1);
        }
    }

    private void apply(Feature feature, int place) throws Exception {
        var queue = topology.at(place);
        var rest = topology.rest();
        separateOversize(place);
        switch (feature) {
            case DEAD_LETTER -> consume(scenario.receiver(), queue, Outcome.REJECT);
            case MOVE ->
                move(queue, Map.of("targetQueue", topology.at(place + 1).name()));
            case REDRIVE -> {
                var policy = Map.of("queue", topology.redriveQueue().name(), "maxReceiveCount", 10);
                rest.call("PATCH", queue.path(), Map.of("deadLetterPolicy", policy));
                consume(Protocol.REST, queue, Outcome.REJECT);
                rest.call("PATCH", queue.path(), "{\"deadLetterPolicy\": null}");
                move(topology.redriveQueue(), Map.of());
            }
            case SHORT_RELEASE, LONG_RELEASE -> {
                var delay = feature == LONG_RELEASE ? Outgoing.LONG_DELAY : Outgoing.SHORT_DELAY;
                var count = Math.min(1, expected.count());
                var begun = Instant.now();
                assertThat(release(queue, count, Long.toString(delay.toSeconds())))
                        .hasSize(count);
                expected.delayed(begun, delay.multipliedBy(count));
            }
            case REPLAY -> {
                consume(scenario.receiver(), queue, Outcome.ACKNOWLEDGE);
                rest.call(
                        "POST",
                        queue.path() + "/rewind?startTime=" + (Instant.now().getEpochSecond() - 7000));
            }
            default -> throw new IllegalArgumentException(feature + " takes no step");
        }
    }

    /** A dead-lettering queue may allow one attempt, which only a release over the CMQ API does not use up. */
    private List<Received> release(Destination queue, int count, String seconds) throws Exception {
        var wait = expected.patience();
        return scenario.has(DEAD_LETTER)
                ? topology.cmq().receive(queue, count, wait, "ReleaseMessage", Map.of("delaySeconds", seconds))
                : topology.rest().receive(queue, count, wait, "POST", "/release?delaySeconds=" + seconds);
    }

    private void consume(Protocol protocol, Destination queue, Outcome outcome) throws Exception {
        expected.verify(
                topology.consumer(protocol, queue).receive(queue, expected.count(), outcome, expected.patience()));
    }

    /** Moves the messages as they become visible. */
    private void move(Destination queue, Map<String, String> members) {
        var moved = new AtomicLong();
        eventually(() -> {
            var move = moveOnce(queue, members);
            assertThat(moved.addAndGet(move.number("moved")))
                    .as("moved messages; the last move: %s", move)
                    .isEqualTo(expected.count());
        });
    }

    private ResponseRow moveOnce(Destination queue, Map<String, String> members) throws Exception {
        var id =
                topology.rest().call("POST", queue.path() + "/redrive", members).text("id");
        return await().pollInSameThread()
                .atMost(Client.PATIENCE)
                .until(
                        () -> topology.rest().call("GET", "/moves/" + id),
                        any -> !any.text("state").equals("running"));
    }

    private void remove(int place) throws Exception {
        awaitUpstream(place);
        var queue = topology.at(place);
        if (place > scenario.firstQueue()) {
            // A message that is being moved is in neither queue's count until its transaction is durable.
            awaitCount(queue, expected.count());
        }
        if (scenario.removal() == Removal.CLEAR) {
            topology.rest().call("POST", queue.path() + "/purge");
        } else {
            topology.rest().call("DELETE", queue.path());
            topology.createQueue(queue);
        }
        expected.removed();
    }

    /** Discards all messages, wherever they are, so that their destinations can be deleted. */
    void discardAll() {
        eventually(() -> {
            var wasForwarded = !topology.hasOutboxBefore(Integer.MAX_VALUE);
            for (var queue : topology.queues()) {
                topology.rest().call("POST", queue.path() + "/purge");
            }
            assertThat(wasForwarded && !topology.hasOutboxBefore(Integer.MAX_VALUE))
                    .as("empty outboxes")
                    .isTrue();
        });
        expected.removed();
        decision = () -> {};
    }

    /** Waits until the messages have left all destinations before the given one. */
    private void awaitUpstream(int place) {
        for (var upstream = 0; upstream < place; upstream++) {
            awaitForwarded(upstream);
            awaitCount(topology.at(upstream), 0);
        }
    }

    private void awaitForwarded(int place) {
        eventually(() -> assertThat(topology.hasOutboxBefore(place + 1))
                .as("messages in the outbox for %s", topology.at(place).name())
                .isFalse());
    }

    private void awaitCount(Destination queue, int count) {
        if (!queue.isTopic()) {
            eventually(() -> assertThat(topology.rest().count(queue))
                    .as("messages in %s", queue.name())
                    .isEqualTo(count));
        }
    }

    /** Receives the messages that have become dead letters because they were too large for a queue or an outbox. */
    private void separateOversize(int place) throws Exception {
        if (!topology.oversizeQueues().isEmpty()) {
            awaitUpstream(place);
            awaitForwarded(place);
            if (!topology.at(place).isTopic()) {
                eventually(() -> {
                    var count = topology.rest().count(topology.at(place));
                    for (var queue : topology.oversizeQueues()) {
                        count += topology.rest().count(queue);
                    }
                    assertThat(count).as("messages and oversized dead letters").isEqualTo(expected.count());
                });
            }
            var found = new ArrayList<Received>();
            for (var queue : topology.oversizeQueues()) {
                var count = (int) topology.rest().count(queue);
                found.addAll(topology.consumer(Protocol.CORE, queue)
                        .receive(queue, count, Outcome.ACKNOWLEDGE, expected.patience()));
            }
            expected.foundOversize(found);
        }
    }

    /** Waits until each message is where the state of its target has sent it. */
    void verifyFates() throws Exception {
        if (scenario.target().isEmpty()) {
            return;
        }
        var target = topology.last();
        awaitUpstream(scenario.links().size() - (expected.areKept() ? 1 : 0));
        awaitCount(target.deadLetters(), expected.deadLetters().size());
        eventually(() -> {
            assertThat(topology.messagesWaitingForTarget())
                    .as("messages in outboxes")
                    .isEqualTo(expected.waiting());
            assertThat(topology.rest().exists(target)).as("the target exists").isEqualTo(!scenario.has(MISSING_TARGET));
        });
        if (!scenario.has(MISSING_TARGET)) {
            var stored = expected.areKept() ? 0 : expected.count() - expected.waiting();
            awaitCount(target, stored + (scenario.hasFullTarget() ? 1 : 0));
        }
    }

    boolean hasWaitingMessages() {
        return expected.waiting() > 0;
    }

    private void receiveByFate() throws Exception {
        var target = topology.last();
        if (expected.areKept()) {
            consume(scenario.receiver(), topology.at(scenario.links().size() - 1), Outcome.ACKNOWLEDGE);
        }
        if (scenario.hasFullTarget()) {
            assertThat(topology.rest().receive(target, 1, Outcome.ACKNOWLEDGE, expected.patience()))
                    .containsExactly(Received.of(Topology.FILLER, name -> null));
        }
        if (!expected.areKept() && expected.count() > 0) {
            awaitCount(target, expected.count());
            consume(scenario.receiver(), target, Outcome.ACKNOWLEDGE);
        }
        var letters = expected.deadLetters();
        if (!letters.isEmpty()) {
            assertThat(topology.consumer(scenario.receiver(), target)
                            .receive(target.deadLetters(), letters.size(), Outcome.ACKNOWLEDGE, expected.patience()))
                    .as("dead letters")
                    .containsExactlyInAnyOrderElementsOf(letters);
        }
    }

    private void receive() throws Exception {
        var last = topology.last();
        separateOversize(scenario.links().size());
        if (scenario.target().isPresent()) {
            receiveByFate();
        } else if (scenario.has(PUSH)) {
            eventually(() -> expected.verifyAtLeastOnce(topology.pushed().stream()
                    .map(ScenarioRun::bodyAndProperties)
                    .toList()));
        } else if (scenario.hasSubscriber()) {
            expected.verify(topology.subscriber().subscribe(scenario, last, expected.count(), expected.patience()));
        } else {
            if (!scenario.has(FULL_QUEUE)) {
                awaitCount(last, expected.count());
            }
            consume(scenario.receiver(), last, Outcome.ACKNOWLEDGE);
        }
    }

    private static Received bodyAndProperties(TestEndpoint.Post post) {
        var properties = Objects.requireNonNullElse(post.header("QMQ-Properties"), "{}");
        return Received.of(new String(post.bytes(), UTF_8), JsonValues.parseResponse(properties.getBytes(UTF_8))::get);
    }

    /** Fails if a message is left anywhere. */
    void verifyEmpty() throws Exception {
        awaitForwarded(scenario.links().size());
        topology.queues().forEach(queue -> awaitCount(queue, 0));
        if (scenario.hasSubscriber() && !scenario.has(PUSH)) {
            assertThat(topology.subscriber().subscribe(scenario, topology.last(), 1, POLL_PERIOD))
                    .isEmpty();
        }
    }

    private void tryInvalidCalls() {
        var first = topology.at(0);
        var missing = new Destination(first.prefix(), first.name() + "-missing", false);
        var emptyQueueName = new Destination(first.prefix(), first.name() + "::", first.isTopic());
        var message = new Outgoing(scenario, 99, 100);
        var rest = topology.rest();
        var calls = Map.<String, Step>of(
                "a send to a missing queue", () -> rest.send(missing, message),
                "a send without a queue name",
                        () -> topology.consumer(Protocol.STOMP, topology.redriveQueue())
                                .send(emptyQueueName, message),
                "a second creation", () -> rest.call("PUT", first.path()),
                "an unknown receipt handle", () -> rest.call("DELETE", first.path() + "/leases/123456789"),
                "a move to a missing queue",
                        () -> rest.call("POST", first.path() + "/redrive", Map.of("targetQueue", missing.name())));
        calls.forEach((name, call) -> assertThatThrownBy(call::run, name).isInstanceOf(RejectedException.class));
    }

    private void eventually(ThrowingRunnable assertion) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL_PERIOD)
                .atMost(expected.patience())
                .untilAsserted(assertion);
    }

    /** A part of a scenario. */
    interface Step {
        void run() throws Exception;
    }
}
