/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import static io.quorummq.model.Feature.EXPIRY;
import static io.quorummq.model.Feature.FILTERED_TARGET;
import static io.quorummq.model.Feature.FULL_QUEUE;
import static io.quorummq.model.Feature.MISSING_TARGET;
import static io.quorummq.model.Feature.SELECTOR;
import static io.quorummq.model.Feature.SIZE_LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.model.Client.RejectedException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The model: the messages that one scenario's consumer must get, according to the manual. */
final class Expectation {
    /** The clocks of a cluster and its clients differ by a little. */
    private static final Duration CLOCK_TOLERANCE = Duration.ofMillis(500);

    private final Scenario scenario;
    private final ModelCluster cluster;
    private final List<Outgoing> messages = new ArrayList<>();
    private final List<Outgoing> deadLetters = new ArrayList<>();
    private final Set<Integer> producerShards = new HashSet<>();

    /** The last delay ends between these times. */
    private Instant earliestDue = Instant.EPOCH;

    private Instant latestDue = Instant.EPOCH;

    /** How many of the messages wait in outboxes until their target is opened. */
    private int waiting;

    private boolean areKept;

    Expectation(Scenario scenario, ModelCluster cluster) {
        this.scenario = scenario;
        this.cluster = cluster;
    }

    /** Records a send that began at the given time and was confirmed. */
    void confirmed(List<Outgoing> sent, Instant begun) {
        producerShards.add(cluster.shardOfProducer(scenario.zones().charAt(0)));
        for (var message : sent) {
            assertThat(exceedsQueueLimit(message) && !isSentThroughOutbox())
                    .as("a body of %d bytes was accepted despite maxMsgSize", message.bytes())
                    .isFalse();
            if (isSelected(message) && record(message, fateOfSend(message))) {
                delayed(begun, message.delay());
            } else if (scenario.has(EXPIRY)) {
                // It reaches its target only after the delay.
                delayed(Instant.EPOCH, message.delay());
            }
        }
    }

    /** Returns whether the message is still among those that the consumer must get. */
    private boolean record(Outgoing message, Fate fate) {
        assertThat(fate)
                .as("the fate of confirmed message %d", message.number())
                .isNotEqualTo(Fate.REJECTED);
        waiting += fate == Fate.WAITING ? 1 : 0;
        areKept |= fate == Fate.KEPT;
        if (fate == Fate.DEAD) {
            deadLetters.add(message);
        }
        return fate != Fate.DEAD && fate != Fate.DROPPED && messages.add(message);
    }

    private Fate fateOfSend(Outgoing message) {
        return scenario.clientSteps().isEmpty() ? fateAtTarget(message) : Fate.STORED;
    }

    private Fate fateAtTarget(Outgoing message) {
        var matches = scenario.has(FILTERED_TARGET)
                && scenario.acceptedColor().equals(message.properties().get("color"));
        if (scenario.target().isEmpty() || matches) {
            return Fate.STORED;
        }
        if (isDivertedBySession() && scenario.has(MISSING_TARGET)) {
            return Fate.REJECTED;
        }
        var zones = scenario.lastZones();
        return Fate.ofRefused(
                scenario,
                scenario.links().isEmpty()
                        ? isSentThroughOutbox()
                        : cluster.shardOf(zones.charAt(0)) != cluster.shardOf(zones.charAt(1)));
    }

    /** The sessions of these protocols create a divert's missing target on their shard, or else reject the send. */
    private boolean isDivertedBySession() {
        var zones = scenario.lastZones();
        return scenario.endsWith(Feature.DIVERT)
                && Set.of(Protocol.CORE, Protocol.OPENWIRE, Protocol.STOMP, Protocol.MQTT)
                        .contains(scenario.sender())
                && !isSentThroughOutbox()
                && cluster.shardOf(zones.charAt(0)) == cluster.shardOf(zones.charAt(1));
    }

    /** Returns whether the messages stay in their queue if a client passes them to the target now. */
    boolean wouldKeep() {
        return messages.stream().anyMatch(message -> fateAtTarget(message) == Fate.KEPT);
    }

    /** Records that a client has passed the messages to the target, or has tried to. */
    void transferred() {
        var passed = List.copyOf(messages);
        messages.clear();
        passed.forEach(message -> record(message, fateAtTarget(message)));
    }

    boolean areKept() {
        return areKept;
    }

    int waiting() {
        return waiting;
    }

    List<Received> deadLetters() {
        return deadLetters.stream().map(Outgoing::asReceived).toList();
    }

    /** Fails unless the manual gives a reason for the rejection. */
    void rejected(List<Outgoing> sent, RejectedException rejection) {
        // The producer's shard reports a missing queue of another shard only if that one responds in time.
        var hasReason = scenario.has(FULL_QUEUE)
                || (scenario.has(MISSING_TARGET) && scenario.links().isEmpty())
                || sent.stream()
                        .anyMatch(message -> mayBeOversize(message)
                                || fateOfSend(message) == Fate.REJECTED
                                || (scenario.sender().isHttp() && !isSelected(message)));
        if (!hasReason) {
            throw new AssertionError("a valid send was rejected: " + rejection.getMessage(), rejection);
        }
    }

    /** Records a delay that began between the given time and now. */
    void delayed(Instant begun, Duration delay) {
        earliestDue = Collections.max(List.of(earliestDue, begun.plus(delay)));
        latestDue = Collections.max(List.of(latestDue, Instant.now().plus(delay)));
    }

    void removed() {
        messages.clear();
        deadLetters.clear();
        waiting = 0;
        earliestDue = Instant.EPOCH;
    }

    /** Records the messages that were found among the dead letters because of their size. */
    void foundOversize(List<Received> found) {
        for (var letter : found) {
            var message = messages.stream()
                    .filter(any -> mayBeOversize(any) && any.asReceived().equals(letter))
                    .findFirst();
            assertThat(message).as("dead letter %s", letter).isPresent();
            messages.remove(message.orElseThrow());
        }
        assertThat(messages).as("messages above maxMsgSize").noneMatch(this::exceedsQueueLimit);
    }

    int count() {
        return messages.size();
    }

    /** Returns how long a consumer may have to wait for a message. */
    Duration patience() {
        return Client.PATIENCE.plusSeconds(
                Math.max(0, Duration.between(Instant.now(), latestDue).toSeconds()));
    }

    /** Fails unless these are the expected messages, in the promised order, and not before their time. */
    void verify(List<Received> received) {
        var expected = messages.stream().map(Outgoing::asReceived).toList();
        // The messages of a login that has moved can overtake those that still wait on its former shard.
        if (scenario.isOrdered()
                && !areKept
                && (producerShards.size() <= 1 || scenario.sender().isHttp())) {
            assertThat(received).containsExactlyElementsOf(expected);
        } else {
            assertThat(received).containsExactlyInAnyOrderElementsOf(expected);
        }
        assertThat(Instant.now()).as("the end of the delay").isAfter(earliestDue.minus(CLOCK_TOLERANCE));
    }

    /** Works like {@link #verify} for pushed messages, which can be repeated. */
    void verifyAtLeastOnce(List<Received> pushed) {
        assertThat(Set.copyOf(pushed))
                .isEqualTo(messages.stream().map(Outgoing::asReceived).collect(Collectors.toSet()));
    }

    private boolean isSelected(Outgoing message) {
        return message.isRed() || !scenario.has(SELECTOR);
    }

    private boolean exceedsQueueLimit(Outgoing message) {
        return scenario.has(SIZE_LIMIT) && Size.exceedsQueueLimit(message.bytes());
    }

    private boolean mayBeOversize(Outgoing message) {
        var shards = Stream.concat(
                Stream.concat(
                        producerShards.stream(),
                        Stream.of(cluster.shardOfProducer(scenario.zones().charAt(0)))),
                scenario.zones().chars().skip(1).mapToObj(zone -> cluster.shardOf((char) zone)));
        return (scenario.has(SIZE_LIMIT) && Size.mayExceedQueueLimit(message.bytes(), scenario.sender()))
                || (Size.mayExceedForwardingLimit(scenario, message.bytes())
                        && shards.distinct().count() > 1);
    }

    private boolean isSentThroughOutbox() {
        var zones = scenario.zones();
        return !scenario.sender().isHttp()
                && cluster.shardOfProducer(zones.charAt(0)) != cluster.shardOf(zones.charAt(1));
    }
}
