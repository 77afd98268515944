/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import static io.quorummq.model.Feature.AUTOMATIC_TARGET;
import static io.quorummq.model.Feature.DEAD_LETTER;
import static io.quorummq.model.Feature.DIVERT;
import static io.quorummq.model.Feature.DUPLICATE_ID;
import static io.quorummq.model.Feature.EXPIRY;
import static io.quorummq.model.Feature.FULL_QUEUE;
import static io.quorummq.model.Feature.FULL_TARGET;
import static io.quorummq.model.Feature.HALF_MESSAGE;
import static io.quorummq.model.Feature.INVALID_CALLS;
import static io.quorummq.model.Feature.LONG_DELAY;
import static io.quorummq.model.Feature.LONG_RELEASE;
import static io.quorummq.model.Feature.MISSING_TARGET;
import static io.quorummq.model.Feature.MOVE;
import static io.quorummq.model.Feature.NO_LOCAL;
import static io.quorummq.model.Feature.ORDERED_GROUP;
import static io.quorummq.model.Feature.PAGING;
import static io.quorummq.model.Feature.PREFIXED_NAME;
import static io.quorummq.model.Feature.PREPARED;
import static io.quorummq.model.Feature.PUSH;
import static io.quorummq.model.Feature.QUALIFIED_NAME;
import static io.quorummq.model.Feature.REDRIVE;
import static io.quorummq.model.Feature.REPLAY;
import static io.quorummq.model.Feature.SELECTOR;
import static io.quorummq.model.Feature.SHORT_DELAY;
import static io.quorummq.model.Feature.SHORT_RELEASE;
import static io.quorummq.model.Feature.SIZE_LIMIT;
import static io.quorummq.model.Feature.TOPIC;
import static io.quorummq.model.Feature.UNUSED_COPY;
import static io.quorummq.model.Feature.WILDCARD;
import static io.quorummq.model.Feature.WRONG_QUEUE_NAME;

import io.quorummq.model.Scenario.Flag;
import io.quorummq.model.Scenario.Removal;
import java.util.Set;

/** Excludes the scenarios that a client cannot express, and those for which the manual promises no definite result. */
record ScenarioRules(Round round, Scenario scenario) {
    boolean allow() {
        return hasValidName()
                && hasValidTarget()
                && canSend()
                && canReceive()
                && hasValidChain()
                && hasValidOptions()
                && hasValidRemoval()
                && fitsRound();
    }

    private boolean hasValidName() {
        var sender = scenario.sender();
        // A STOMP client always uses a prefix.
        var canChoose = sender.isJms()
                || sender == Protocol.BARE_AMQP
                || (sender == Protocol.STOMP && !scenario.has(PREFIXED_NAME));
        return (canChoose || !scenario.has(PREFIXED_NAME, QUALIFIED_NAME, WRONG_QUEUE_NAME))
                // For AMQP and OpenWire, Artemis checks the permission for the name with its prefix, which no tenant
                // has.
                && !(scenario.has(PREFIXED_NAME) && round.isOwnTenant() && sender != Protocol.CORE)
                && !(scenario.has(QUALIFIED_NAME) && scenario.isTopic(0))
                && !(scenario.has(WRONG_QUEUE_NAME) && scenario.has(PREFIXED_NAME, QUALIFIED_NAME));
    }

    private boolean hasValidTarget() {
        if (scenario.target().isEmpty()) {
            return true;
        }
        // Each of these gives a message a second reason to be somewhere else.
        if (scenario.has(FULL_QUEUE, SIZE_LIMIT, UNUSED_COPY)
                || scenario.size().isHuge()
                || scenario.removal() != Removal.NONE) {
            return false;
        }
        var end = scenario.features().stream().filter(Feature::isPartOfChain).reduce((earlier, later) -> later);
        return end.equals(scenario.lastLink())
                && (scenario.endsWith(DEAD_LETTER, EXPIRY, MOVE) ? isValidTargetOfQueue() : isValidTargetOfSend())
                && hasDefiniteShards();
    }

    private boolean isValidTargetOfQueue() {
        return !scenario.has(WRONG_QUEUE_NAME) && !(scenario.has(AUTOMATIC_TARGET) && scenario.endsWith(MOVE));
    }

    private boolean isValidTargetOfSend() {
        // FULL_QUEUE has the sends that a full queue rejects. A delayed message can wait outside a full queue.
        if (scenario.firstQueue() < scenario.links().size()
                || scenario.has(FULL_TARGET, AUTOMATIC_TARGET, HALF_MESSAGE, ORDERED_GROUP)
                || (scenario.hasFullTarget() && scenario.has(SHORT_DELAY, LONG_DELAY))) {
            return false;
        }
        // To MQTT, an unknown name is a topic. A subscription is deleted together with its queue.
        return scenario.links().isEmpty()
                ? !scenario.has(DUPLICATE_ID, INVALID_CALLS)
                        && !(scenario.has(MISSING_TARGET) && scenario.sender() == Protocol.MQTT)
                : !scenario.has(WRONG_QUEUE_NAME) && !(scenario.has(MISSING_TARGET) && scenario.endsWith(TOPIC));
    }

    /** Returns whether the model can know if a message is forwarded to its target. */
    private boolean hasDefiniteShards() {
        if (scenario.has(PREPARED) && round.disruptions().get(0) == Disruption.MOVED_LOGIN) {
            return false;
        }
        if (scenario.links().isEmpty()) {
            return true;
        }
        var separated = round.recreatesTenant() ? Set.of("ac", "ca", "bc", "cb") : Set.of("ac", "ca");
        return !round.disruptions().contains(Disruption.SPLIT) || !separated.contains(scenario.lastZones());
    }

    private boolean canSend() {
        var sender = scenario.sender();
        var isDelayed = scenario.has(SHORT_DELAY, LONG_DELAY);
        var isPublish = scenario.isTopic(0);
        if (scenario.has(Flag.TRANSACTED)
                && (sender == Protocol.MQTT
                        || scenario.has(HALF_MESSAGE, PREPARED, DUPLICATE_ID, SIZE_LIMIT, FULL_QUEUE))) {
            return false;
        }
        // Qpid JMS waits for credit, and its timeout does not tell whether the message was sent.
        if (sender == Protocol.AMQP && scenario.has(FULL_QUEUE) && scenario.firstQueue() == 0) {
            return false;
        }
        if (sender.isHttp()) {
            return scenario.size() != Size.EMPTY
                    && scenario.size().compareTo(scenario.has(Flag.TRANSACTED) ? Size.SMALL : Size.JOURNAL_BUFFER) <= 0
                    && !(isDelayed && (isPublish || scenario.has(EXPIRY)))
                    && !scenario.has(Flag.NON_PERSISTENT)
                    && !scenario.has(PREPARED)
                    && !(scenario.has(HALF_MESSAGE) && sender == Protocol.REST);
        }
        return !scenario.has(HALF_MESSAGE)
                && (sender == Protocol.CORE || !scenario.has(PREPARED))
                && (sender.sendsProperties() || !scenario.has(SELECTOR, DUPLICATE_ID))
                && (sender != Protocol.MQTT
                        || !(isDelayed || scenario.has(ORDERED_GROUP) || scenario.has(Flag.NON_PERSISTENT)));
    }

    private boolean canReceive() {
        var receiver = scenario.receiver();
        if (scenario.has(SELECTOR, WILDCARD, NO_LOCAL) && !receiver.isJms()) {
            return false;
        }
        if (scenario.has(PUSH) && (receiver != Protocol.REST || scenario.size().compareTo(Size.LARGE) > 0)) {
            return false;
        }
        // An MQTT client can neither reject a message nor learn when its acknowledgement is durable.
        // Text with two bytes per character can exceed the limit for conversions, which is a part of a shard's heap.
        return (scenario.size() != Size.FORWARDING_LIMIT || scenario.has(Flag.BINARY))
                && receiver != Protocol.BARE_AMQP
                && !(receiver == Protocol.MQTT && scenario.has(DEAD_LETTER, REPLAY))
                && !(scenario.size().isHuge()
                        && (receiver.isHttp()
                                || scenario.has(MOVE, REDRIVE, SHORT_RELEASE, LONG_RELEASE, REPLAY, FULL_QUEUE)));
    }

    private boolean hasValidChain() {
        var chain = scenario.features().stream().filter(Feature::isPartOfChain).toList();
        for (var i = 1; i < chain.size(); i++) {
            var previous = chain.get(i - 1);
            var next = chain.get(i);
            var isNextATopic = next == TOPIC || next.kind() == Feature.Kind.SUBSCRIBER;
            // Subscriptions and moves lead straight into a queue, and a message expires only in its first one.
            if (previous.kind() == Feature.Kind.SUBSCRIBER
                    || (isNextATopic && previous != DIVERT)
                    || (next == DIVERT
                            && (previous == TOPIC || previous == MOVE || previous.kind() == Feature.Kind.IN_QUEUE))
                    || (next == EXPIRY && scenario.links().indexOf(EXPIRY) != scenario.firstQueue())
                    || (next == EXPIRY && chain.subList(0, i).stream().anyMatch(Feature::needsClient))) {
                return false;
            }
        }
        // A dead letter that no subscriber selects stays in its queue, or becomes undeliverable on another shard.
        if (scenario.has(SELECTOR) && scenario.has(DEAD_LETTER, EXPIRY)) {
            return false;
        }
        // A redriven message is a new one, so a replay would also return the original.
        return !(scenario.has(REDRIVE) && scenario.has(REPLAY));
    }

    private boolean hasValidOptions() {
        var needsQueue = scenario.has(FULL_QUEUE, SIZE_LIMIT, ORDERED_GROUP, HALF_MESSAGE);
        return !(scenario.hasSubscriber() && (needsQueue || scenario.has(Flag.NON_PERSISTENT)))
                && !(scenario.has(SHORT_DELAY) && scenario.has(LONG_DELAY))
                && !(scenario.has(UNUSED_COPY) && scenario.size().isHuge())
                && !(scenario.has(HALF_MESSAGE, SIZE_LIMIT) && scenario.firstQueue() > 0)
                && !(scenario.has(HALF_MESSAGE, PREPARED) && scenario.has(DUPLICATE_ID, SIZE_LIMIT, FULL_QUEUE, EXPIRY))
                && !(scenario.has(SIZE_LIMIT) && scenario.has(DEAD_LETTER, FULL_QUEUE, DUPLICATE_ID))
                && !(scenario.has(FULL_QUEUE)
                        && scenario.has(PAGING, REDRIVE, REPLAY, DUPLICATE_ID, LONG_DELAY, SHORT_DELAY))
                && !(scenario.has(ORDERED_GROUP)
                        && scenario.has(SHORT_RELEASE, LONG_RELEASE)
                        && !scenario.clientSteps().get(0).name().endsWith("RELEASE"))
                && !(scenario.has(ORDERED_GROUP) && scenario.has(SHORT_RELEASE, LONG_RELEASE) && scenario.has(EXPIRY));
    }

    private boolean hasValidRemoval() {
        if (scenario.removal() == Removal.NONE) {
            return scenario.removalStep() == 0;
        }
        var place = scenario.restingPlace(scenario.removalStep());
        var isNamedInSettings = place > 0
                && Set.of(DEAD_LETTER, EXPIRY, DIVERT).contains(scenario.links().get(place - 1));
        // A removal does not reach the messages that wait for an address with a divert, or upstream of a full queue.
        var mayWaitUpstream =
                scenario.has(FULL_QUEUE) && place > (scenario.sender().isHttp() ? 1 : 0);
        return !scenario.isTopic(place)
                && !scenario.has(UNUSED_COPY)
                && !(mayWaitUpstream && place == scenario.firstQueue())
                && !(scenario.removal() == Removal.RECREATE && isNamedInSettings)
                && !(scenario.has(HALF_MESSAGE, PREPARED) && scenario.removalStep() == 0)
                && !(scenario.has(SIZE_LIMIT) || scenario.size().isHuge());
    }

    private boolean fitsRound() {
        var usesMqtt = scenario.sender() == Protocol.MQTT || scenario.receiver() == Protocol.MQTT;
        var first = round.disruptions().get(0);
        return !(round.isOwnTenant() && usesMqtt)
                // The owner keeps the ids of forwarded sends to address::queue apart from those of its own clients.
                && !(scenario.has(QUALIFIED_NAME)
                        && scenario.has(DUPLICATE_ID)
                        && Set.of(Disruption.SPLIT, Disruption.MOVED_LOGIN).contains(first))
                && !(scenario.has(PREPARED) && first == Disruption.SPLIT)
                && !(scenario.has(PREPARED, HALF_MESSAGE) && first == Disruption.RECREATED_TENANT);
    }
}
