/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.group;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds the waiting messages of one queue and decides which of them can be delivered.
 *
 * <p>A message is <em>ready</em> if it has no group, or if it is the oldest waiting message of a group that has no
 * message in flight. Other waiting messages are <em>held back</em>. A grouped message is <em>in flight</em> from the
 * moment it is taken, for any purpose, until it is {@linkplain #add added} again or {@linkplain #finish finished}.
 *
 * <p>A group has state only while it has a waiting or in-flight message. Operations on one message take O(log n) time,
 * and delivery never visits a message that is held back. Not thread-safe.
 *
 * @param <R> the queue's own type of message reference
 */
public final class GroupSchedule<R> {
    private final NavigableSet<Entry<R>> waiting = new TreeSet<>(GroupSchedule::byPriority);
    private final NavigableSet<Entry<R>> ready = new TreeSet<>(GroupSchedule::byPriority);
    private final Map<String, Group<R>> groups = new HashMap<>();

    /** The grouped messages that are waiting or in flight, by message ID. */
    private final Map<Long, Entry<R>> unfinished = new HashMap<>();

    /** The cursors over ready messages that have passed a message without taking it. */
    private final Set<Cursor> advanced = new HashSet<>();

    private int inFlight;

    /**
     * Adds a waiting message. If the message was in flight, its group can continue.
     *
     * @param sequence the message's position in the order of arrival
     * @param groupId the message's group, or null if it has none
     */
    public void add(R message, long messageId, long sequence, int priority, @Nullable String groupId) {
        if (groupId == null) {
            var entry = new Entry<>(message, messageId, sequence, priority, null);
            waiting.add(entry);
            markReady(entry);
            return;
        }
        finish(messageId);
        var group = groups.computeIfAbsent(groupId, Group::new);
        var entry = new Entry<>(message, messageId, sequence, priority, group);
        unfinished.put(messageId, entry);
        waiting.add(entry);
        group.waiting.add(entry);
        update(group);
    }

    /** Records a message that is in flight without having been taken from here. Ignores a message that is known. */
    public void addInFlight(R message, long messageId, String groupId) {
        if (!unfinished.containsKey(messageId)) {
            var group = groups.computeIfAbsent(groupId, Group::new);
            var entry = new Entry<>(message, messageId, 0, 0, group);
            unfinished.put(messageId, entry);
            markInFlight(entry, group);
            update(group);
        }
    }

    /**
     * Records that a message has left the queue for good. A message that is still waiting stays until it is taken, and
     * is not in flight afterward.
     *
     * @return whether the next message of its group has become ready
     */
    public boolean finish(long messageId) {
        var entry = unfinished.remove(messageId);
        if (entry == null || entry.group == null || !entry.isInFlight) {
            return false;
        }
        inFlight--;
        entry.group.inFlight--;
        update(entry.group);
        return entry.group.next != null;
    }

    /** Takes the oldest waiting message of the group of an in-flight message if it is accepted, or returns null. */
    public @Nullable R takeNextInGroup(long messageId, Predicate<R> accepts) {
        var entry = unfinished.get(messageId);
        var next = entry == null || entry.group == null || entry.group.waiting.isEmpty()
                ? null
                : entry.group.waiting.first();
        if (next == null || !accepts.test(next.message)) {
            return null;
        }
        take(next);
        return next.message;
    }

    /** Finishes the matching in-flight messages. */
    public void finishInFlight(Predicate<R> matches) {
        for (var entry : List.copyOf(unfinished.values())) {
            if (entry.isInFlight && matches.test(entry.message)) {
                finish(entry.messageId);
            }
        }
    }

    /** Returns a cursor over all waiting messages, by priority and then by age. */
    public Cursor waitingMessages() {
        return new Cursor(waiting);
    }

    /**
     * Returns a cursor over the ready messages, by priority and then by age. It also returns messages that become ready
     * behind its position, so a consumer with a selector examines each message only once.
     */
    public Cursor readyMessages() {
        return new Cursor(ready);
    }

    public int waitingCount() {
        return waiting.size();
    }

    public int heldBackCount() {
        return waiting.size() - ready.size();
    }

    public int inFlightCount() {
        return inFlight;
    }

    /** Returns the number of groups that have a waiting or in-flight message. */
    public int groupCount() {
        return groups.size();
    }

    /** Returns the number of grouped messages that are waiting. */
    public int groupedWaitingCount() {
        return unfinished.size() - inFlight;
    }

    /** Returns the group with the most waiting messages. This visits every group. */
    public Optional<GroupBacklog> largestGroup() {
        return groups.values().stream()
                .max(Comparator.comparingInt(group -> group.waiting.size()))
                .map(group -> new GroupBacklog(group.id, group.waiting.size()));
    }

    private void take(Entry<R> entry) {
        waiting.remove(entry);
        var group = entry.group;
        if (group == null) {
            unmarkReady(entry);
            return;
        }
        group.waiting.remove(entry);
        if (unfinished.get(entry.messageId) == entry) {
            markInFlight(entry, group);
        }
        update(group);
    }

    private void markInFlight(Entry<R> entry, Group<R> group) {
        entry.isInFlight = true;
        group.inFlight++;
        inFlight++;
    }

    /** Determines the group's ready message after a change, and drops the group if it has no messages. */
    private void update(Group<R> group) {
        var next = group.inFlight > 0 || group.waiting.isEmpty() ? null : group.waiting.first();
        if (next != group.next) {
            if (group.next != null) {
                unmarkReady(group.next);
            }
            if (next != null) {
                markReady(next);
            }
            group.next = next;
        }
        if (group.inFlight == 0 && group.waiting.isEmpty()) {
            groups.remove(group.id);
        }
    }

    private void markReady(Entry<R> entry) {
        ready.add(entry);
        advanced.forEach(cursor -> cursor.revisitIfPassed(entry));
    }

    private void unmarkReady(Entry<R> entry) {
        ready.remove(entry);
        advanced.forEach(cursor -> cursor.missed.remove(entry));
    }

    private static int byPriority(Entry<?> one, Entry<?> other) {
        return one.priority == other.priority ? byAge(one, other) : Integer.compare(other.priority, one.priority);
    }

    private static int byAge(Entry<?> one, Entry<?> other) {
        return one.sequence == other.sequence
                ? Long.compare(one.messageId, other.messageId)
                : Long.compare(one.sequence, other.sequence);
    }

    /** A group and the number of its waiting messages. */
    public record GroupBacklog(String groupId, int messages) {}

    /** A position among the messages that stays valid while messages are added and taken. Must be closed. */
    public final class Cursor implements AutoCloseable {
        private final NavigableSet<Entry<R>> entries;
        private final NavigableSet<Entry<R>> missed = new TreeSet<>(GroupSchedule::byPriority);
        private @Nullable Entry<R> position;
        private @Nullable Entry<R> previousPosition;
        private @Nullable Entry<R> current;

        private Cursor(NavigableSet<Entry<R>> entries) {
            this.entries = entries;
        }

        /** Moves to the next message and returns it, or returns null if there is none at the moment. */
        public @Nullable R next() {
            previousPosition = position;
            current = missed.pollFirst();
            if (current == null) {
                current = following();
                if (current == null) {
                    return null;
                }
                moveTo(current);
            }
            return current.message;
        }

        public boolean hasNext() {
            return !missed.isEmpty() || following() != null;
        }

        /** Steps back, so that the current message is returned again if it still qualifies. */
        public void repeat() {
            moveTo(previousPosition);
            if (current != null && ready.contains(current) && advanced.contains(this)) {
                revisitIfPassed(current);
            }
        }

        /** Takes the current message and returns it, or returns null if it is no longer waiting. */
        public @Nullable R take() {
            var entry = current;
            current = null;
            moveTo(previousPosition);
            if (entry == null || waiting.ceiling(entry) != entry) {
                return null;
            }
            GroupSchedule.this.take(entry);
            return entry.message;
        }

        @Override
        public void close() {
            moveTo(null);
        }

        private @Nullable Entry<R> following() {
            if (position != null) {
                return entries.higher(position);
            }
            return entries.isEmpty() ? null : entries.first();
        }

        @SuppressWarnings("ReferenceEquality")
        private void moveTo(@Nullable Entry<R> entry) {
            position = entry;
            if (entry == null) {
                advanced.remove(this);
                missed.clear();
            } else if (entries == ready) {
                advanced.add(this);
            }
        }

        private void revisitIfPassed(Entry<R> entry) {
            if (position != null && byPriority(entry, position) <= 0) {
                missed.add(entry);
            }
        }
    }

    private static final class Entry<R> {
        private final R message;
        private final long messageId;
        private final long sequence;
        private final int priority;
        private final @Nullable Group<R> group;
        private boolean isInFlight;

        Entry(R message, long messageId, long sequence, int priority, @Nullable Group<R> group) {
            this.message = message;
            this.messageId = messageId;
            this.sequence = sequence;
            this.priority = priority;
            this.group = group;
        }
    }

    private static final class Group<R> {
        private final String id;
        private final NavigableSet<Entry<R>> waiting = new TreeSet<>(GroupSchedule::byAge);
        private int inFlight;
        private @Nullable Entry<R> next;

        Group(String id) {
            this.id = id;
        }
    }
}
