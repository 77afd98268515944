/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.tenant.TenantName;
import java.util.Set;

/**
 * Selects the messages that meet all the given criteria. An empty criterion matches every message.
 *
 * @param ids matches a message's own ID or its origin ID
 * @param isExact only a message's own ID matches, so that a copy, such as an edited one, is left alone
 * @param states if empty, every state for a selection with IDs, and otherwise only visible messages
 * @param sourceQueue the queue from which the messages were dead-lettered
 * @param reason the reason why they were dead-lettered
 * @param selector a JMS selector
 * @param text a part of the body
 * @param sender the user who has sent a delayed message
 * @param tenant the tenant in whose namespace the source queue is named
 */
public record MessageSelection(
        Set<Long> ids,
        boolean isExact,
        Set<MessageState> states,
        String sourceQueue,
        String reason,
        String selector,
        String text,
        TimeRange enqueued,
        String sender,
        TenantName tenant) {
    public static final MessageSelection ALL = new MessageSelection(Set.of(), "", "", "");

    /** The times from the first, inclusive, to the second, exclusive. */
    public record TimeRange(long fromMillis, long untilMillis) {
        public static final TimeRange ALWAYS = new TimeRange(0, Long.MAX_VALUE);

        public boolean contains(long millis) {
            return millis >= fromMillis && millis < untilMillis;
        }
    }

    public MessageSelection {
        ids = Set.copyOf(ids);
        var unnamed = ids.isEmpty() ? Set.of(MessageState.VISIBLE) : Set.of(MessageState.values());
        states = states.isEmpty() ? unnamed : Set.copyOf(states);
    }

    public MessageSelection(Set<Long> ids, String sourceQueue, String reason, String selector) {
        this(ids, false, Set.of(), sourceQueue, reason, selector, "", TimeRange.ALWAYS, "", TenantName.DEFAULT);
    }

    /** Selects the message with this ID of its own, in any state. */
    public static MessageSelection ofExactly(long id) {
        return new MessageSelection(
                Set.of(id), true, Set.of(), "", "", "", "", TimeRange.ALWAYS, "", TenantName.DEFAULT);
    }

    /** Selects the delayed message with this ID, of the given sender unless that is empty. */
    public static MessageSelection ofDelayed(long id, boolean isExact, String sender) {
        return new MessageSelection(
                Set.of(id),
                isExact,
                Set.of(MessageState.DELAYED),
                "",
                "",
                "",
                "",
                TimeRange.ALWAYS,
                sender,
                TenantName.DEFAULT);
    }

    MessageSelection withTenant(TenantName asking) {
        return new MessageSelection(
                ids, isExact, states, sourceQueue, reason, selector, text, enqueued, sender, asking);
    }

    /** Returns whether the selection is restricted to dead letters. */
    public boolean isForDeadLetters() {
        return !sourceQueue.isEmpty() || !reason.isEmpty();
    }

    public boolean includes(DeadLetter cause) {
        return (sourceQueue.isEmpty() || sourceQueue.equals(tenant.nameOf(cause.sourceQueue())))
                && (reason.isEmpty() || reason.equals(cause.reason()));
    }

    public boolean includes(MessageState state) {
        return states.contains(state);
    }

    /** Returns whether every message in one of the states is selected. */
    public boolean hasOnlyStates() {
        return ids.isEmpty()
                && !isForDeadLetters()
                && selector.isEmpty()
                && text.isEmpty()
                && enqueued.equals(TimeRange.ALWAYS);
    }
}
