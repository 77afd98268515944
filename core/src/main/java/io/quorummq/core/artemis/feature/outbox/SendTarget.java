/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.SendRules;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.jspecify.annotations.Nullable;

/**
 * What the owner of a name would do with a client's message at this moment.
 *
 * @param reason why it would reject every message, or an empty string
 * @param messages the length of the queue that has the rules
 */
public record SendTarget(
        State state,
        String reason,
        boolean hasAddress,
        Optional<SendRules> rules,
        long messages,
        boolean takesHalfMessages) {
    /** The states are sent by name. */
    public enum State {
        OPEN,
        /** The queue or topic does not exist and cannot be created. */
        MISSING,
        /** It does not exist, and the producer may not create it. */
        DENIED,
        /** Its address or disk is full. */
        FULL
    }

    /**
     * A producer's account and its destination.
     *
     * @param isStated false if the routing type is only the protocol's default for an address that it does not know
     */
    public record Key(
            String account, SimpleString address, @Nullable RoutingType routing, boolean isStated, boolean isMqtt) {
        public List<String> values() {
            return List.of(
                    account,
                    address.toString(),
                    Objects.toString(routing, ""),
                    Boolean.toString(isStated),
                    Boolean.toString(isMqtt));
        }

        public static Key parse(List<String> values) {
            return new Key(
                    values.get(0),
                    SimpleString.of(values.get(1)),
                    values.get(2).isEmpty() ? null : RoutingType.valueOf(values.get(2)),
                    Boolean.parseBoolean(values.get(3)),
                    Boolean.parseBoolean(values.get(4)));
        }
    }

    /** Stands for a target about which nothing is known, and that therefore rejects nothing. */
    public static final SendTarget UNKNOWN = new SendTarget(State.OPEN, "", true, Optional.empty(), 0, false);

    /** Notes that a message is within the owner's size limit, so that it is stored even if that is lowered before it arrives. */
    public static void markAdmitted(Message message) {
        message.setUserContext(SendTarget.class, true);
    }

    static boolean isAdmitted(Message message) {
        return message.getUserContext(SendTarget.class) != null;
    }

    public List<String> values() {
        return List.of(
                state.name(),
                reason,
                Boolean.toString(hasAddress),
                Long.toString(messages),
                Boolean.toString(takesHalfMessages),
                rules.map(known -> known.queue().tenant().value()).orElse(""),
                rules.map(known -> known.queue().value()).orElse(""),
                Integer.toString(rules.map(SendRules::maxMessageBytes).orElse(0)),
                Long.toString(rules.map(SendRules::maxMessages).orElse(0L)));
    }

    public static SendTarget parse(List<String> values) {
        var rules = Optional.of(values.get(6))
                .filter(queue -> !queue.isEmpty())
                .map(queue -> new SendRules(
                        new QueueName(new TenantName(values.get(5)), queue),
                        true,
                        Integer.parseInt(values.get(7)),
                        Long.parseLong(values.get(8))));
        return new SendTarget(
                State.valueOf(values.get(0)),
                values.get(1),
                Boolean.parseBoolean(values.get(2)),
                rules,
                Long.parseLong(values.get(3)),
                Boolean.parseBoolean(values.get(4)));
    }
}
