/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.visibility;

import io.quorummq.core.message.Receiver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the messages of one queue that are hidden from consumers, because they are leased or delayed, and the leases
 * of messages that were received before.
 *
 * <p>A lease that was loaded from the journal is counted, and hides its message, even before the message is read from
 * its page. Such a lease is called <em>unread</em>. Every operation except {@link #takeAll}, {@link #takeLater},
 * {@link #leasedByReceiver}, {@link #messages}, {@link #hidesUnread} and {@link #leases} takes O(log n) time in the number of hidden messages and does not scan. Thread-safe: each method is
 * atomic and makes no outside calls.
 *
 * @param <R> the queue's own type of message reference
 */
public final class VisibilityTable<R> {
    private final HiddenMessageTotals totals;
    private final Map<Long, Entry<R>> entries = new HashMap<>();
    private final Map<Long, Entry<R>> byHandle = new HashMap<>();
    /** The latest lease of each message whose receiver no longer owns it, by its handle. */
    private final Map<Long, Lease> ended = new HashMap<>();

    private final TreeSet<Entry<R>> hidden = new TreeSet<>();
    /** The hidden entries that no receiver owns. */
    private final TreeSet<Entry<R>> delayed = new TreeSet<>();

    private long leased;
    private long leasedBytes;
    private long delayedBytes;
    private long unpaged;
    private boolean closed;
    private volatile boolean empty = true;

    /** Creates a table whose messages are also counted in the given totals. */
    public VisibilityTable(HiddenMessageTotals totals) {
        this.totals = totals;
    }

    /** Returns whether the table has no hidden messages and no leases. This is the usual case and needs no lock. */
    public boolean isEmpty() {
        return empty;
    }

    /** Adds a lease that was read from the journal before its message is loaded. */
    public synchronized void load(Lease lease, long now) {
        var entry = entry(lease.messageId());
        if (entry.isHidden) {
            reveal(entry);
        }
        forgetEnd(entry);
        entry.lease = lease;
        if (lease.hidesAt(now)) {
            insert(entry, lease.visibleAt(), lease.handle() != Lease.NO_HANDLE);
        } else {
            noteEnd(entry);
        }
    }

    /**
     * Hides the message if its lease or its scheduled time requires it.
     *
     * @param scheduledAt the message's own scheduled delivery time, or 0
     * @return whether the message is now hidden and held by this table
     */
    public synchronized boolean hide(R message, long messageId, boolean paged, long bytes, long scheduledAt, long now) {
        var entry = entries.get(messageId);
        if (entry != null && entry.message != null) {
            throw new IllegalStateException("message " + messageId
                    + " is already hidden from consumers by a lease or delay, and cannot be hidden twice;"
                    + " this is an internal error");
        }
        if (entry != null && entry.isClaimed) {
            entry.hold(message, paged, bytes);
            return true;
        }
        if (entry != null && entry.isHidden) {
            reveal(entry);
        }
        var lease = entry == null ? null : entry.lease;
        var until = Math.max(scheduledAt, lease == null ? 0 : lease.visibleAt());
        if (until <= now) {
            return false;
        }
        var hiding = entry(messageId);
        hiding.hold(message, paged, bytes);
        insert(hiding, until, lease != null && lease.ownedAt(now));
        return true;
    }

    /** Hides the message under a new lease, which replaces any previous one. */
    public synchronized void lease(R message, long bytes, Lease lease) {
        var entry = entry(lease.messageId());
        if (entry.isHidden) {
            reveal(entry);
        }
        forgetEnd(entry);
        entry.lease = lease;
        entry.hold(message, lease.paged(), bytes);
        insert(entry, lease.visibleAt(), lease.handle() != Lease.NO_HANDLE);
    }

    /** Notes who has received a message that has just been leased. This is not stored. */
    public synchronized void assign(long messageId, Receiver receiver) {
        var entry = entries.get(messageId);
        if (entry != null) {
            entry.receiver = receiver;
        }
    }

    /** Returns how many of the {@linkplain #leased() leased} messages each receiver owns. */
    public synchronized Map<Receiver, Long> leasedByReceiver() {
        return byHandle.values().stream()
                .collect(Collectors.groupingBy(entry -> entry.receiver, Collectors.counting()));
    }

    /** Records a new receive count or delay for a message that is not hidden. */
    public synchronized void updateLease(Lease lease) {
        var entry = entry(lease.messageId());
        if (entry.isHidden && entry.message == null) {
            reveal(entry);
        }
        entry.lease = lease;
    }

    /**
     * Claims the loaded lease with this handle if its message has not been read from its page yet. A lease is returned
     * only once, so that only one caller deletes it. The message stays hidden, even after the lease expires, until it
     * is removed from the table or {@link #unclaim unclaimed}. Returns an empty result if the handle is not currently
     * valid.
     */
    public synchronized Optional<Lease> claimUnread(long handle, long now) {
        var entry = byHandle.get(handle);
        if (entry == null || entry.message != null || entry.lease == null || entry.until <= now) {
            return Optional.empty();
        }
        reveal(entry);
        entry.isClaimed = true;
        return Optional.of(entry.lease);
    }

    /** Works like {@link #claimUnread} for the lease or back-off of this message. Returns false if another caller has claimed it. */
    public synchronized boolean claimUnreadMessage(long messageId) {
        var entry = entries.get(messageId);
        if (entry == null || !entry.isHidden) {
            return entry == null || !entry.isClaimed;
        }
        reveal(entry);
        entry.isClaimed = true;
        return true;
    }

    /** Takes the message of a claimed lease if it has been read in the meantime. */
    public synchronized Optional<R> takeClaimed(long messageId) {
        var entry = entries.get(messageId);
        return entry == null || !entry.isClaimed ? Optional.empty() : Optional.ofNullable(entry.release());
    }

    /** Restores the lease of a claimed message that could not be deleted. */
    public synchronized void unclaim(long messageId) {
        var entry = entries.get(messageId);
        if (entry != null && entry.isClaimed && entry.lease != null) {
            entry.isClaimed = false;
            insert(entry, entry.lease.visibleAt(), entry.lease.handle() != Lease.NO_HANDLE);
        }
    }

    /**
     * Takes the message that this handle owns, so that no other caller can. Returns an empty result if the handle is
     * not currently valid.
     */
    public synchronized Optional<R> take(long handle, long now) {
        var entry = byHandle.get(handle);
        if (entry == null || entry.message == null || entry.until <= now) {
            return Optional.empty();
        }
        return Optional.ofNullable(remove(entry));
    }

    /** Returns the lease of this handle, or an empty result if the handle is not currently valid. */
    public synchronized Optional<Lease> leaseOwnedBy(long handle, long now) {
        var entry = byHandle.get(handle);
        return entry == null || entry.until <= now ? Optional.empty() : Optional.ofNullable(entry.lease);
    }

    /**
     * Replaces the lease of a hidden message, whether or not it is unread. The message stays in this table until it is
     * taken as {@linkplain #due due}, even if the new lease has already ended.
     */
    public synchronized void replace(Lease lease) {
        var entry = entries.get(lease.messageId());
        if (entry != null && entry.isHidden) {
            reveal(entry);
            if (lease.handle() < 0) {
                noteEnd(entry);
            }
            entry.lease = lease;
            insert(entry, lease.visibleAt(), lease.handle() != Lease.NO_HANDLE);
        }
    }

    /** Returns a hidden message without taking it, or an empty result if it is unread. */
    public synchronized Optional<R> peek(long messageId) {
        var entry = entries.get(messageId);
        return entry == null ? Optional.empty() : Optional.ofNullable(entry.message);
    }

    /** Takes the hidden message with this ID, regardless of when it is due. */
    public synchronized Optional<R> takeMessage(long messageId) {
        var entry = entries.get(messageId);
        return entry == null || !entry.isHidden || entry.message == null
                ? Optional.empty()
                : Optional.ofNullable(remove(entry));
    }

    /** Takes the messages that are due, in order of due time, up to the given maximum. */
    public synchronized List<R> due(long now, int messagesMax) {
        var due = new ArrayList<R>();
        while (due.size() < messagesMax && !hidden.isEmpty() && hidden.first().until <= now) {
            var next = hidden.first();
            if (next.isOwned) {
                totals.leaseExpired();
                noteEnd(next);
            }
            var message = remove(next);
            if (message != null) {
                due.add(message);
            }
        }
        return due;
    }

    /** Returns when the next hidden message becomes visible. */
    public synchronized OptionalLong nextDue() {
        return hidden.isEmpty() ? OptionalLong.empty() : OptionalLong.of(hidden.first().until);
    }

    /** Takes every hidden message that matches, regardless of when it is due. */
    public synchronized List<R> takeAll(Predicate<R> fits) {
        var taken = new ArrayList<R>();
        for (var entry : List.copyOf(hidden)) {
            var message = entry.message;
            if (message != null && fits.test(message)) {
                remove(entry);
                taken.add(message);
            }
        }
        return taken;
    }

    /**
     * Takes matching messages that become visible only after the given time, latest first, excluding any that have ever
     * been received. The cost grows with the number of messages that do not match.
     */
    public synchronized List<R> takeLater(long time, Predicate<R> fits, int most) {
        var later = new ArrayList<Entry<R>>();
        for (var entry : delayed.descendingSet()) {
            if (entry.until <= time || later.size() == most) {
                break;
            }
            if (entry.lease == null && entry.message != null && fits.test(entry.message)) {
                later.add(entry);
            }
        }
        return later.stream().flatMap(entry -> Stream.ofNullable(remove(entry))).toList();
    }

    /** Takes those of these messages that no receiver owns, in order of due time. */
    public synchronized List<R> takeDelayed(Set<Long> messageIds) {
        var taken = delayed.stream()
                .filter(entry -> entry.message != null && messageIds.contains(entry.messageId))
                .toList();
        return taken.stream().flatMap(entry -> Stream.ofNullable(remove(entry))).toList();
    }

    /** Returns whether a message is hidden, either in this table or still unread on its page. */
    public synchronized boolean hides(long messageId, long now) {
        var entry = entries.get(messageId);
        return entry != null
                && (entry.message != null || entry.isClaimed || (entry.lease != null && entry.lease.hidesAt(now)));
    }

    /** Returns when a hidden message becomes visible, or 0 if it is not hidden. */
    public synchronized long hiddenUntil(long messageId) {
        var entry = entries.get(messageId);
        return entry != null && entry.isHidden ? entry.until : 0;
    }

    /** Returns whether a hidden message has not been read from its page yet. */
    public synchronized boolean hidesUnread() {
        return hidden.stream().anyMatch(entry -> entry.message == null);
    }

    /** Returns whether the message is hidden because a receiver owns it. */
    public synchronized boolean isLeased(long messageId) {
        var entry = entries.get(messageId);
        return entry != null && entry.isHidden && entry.isOwned;
    }

    /** Returns the current or expired lease of a message. */
    public synchronized Optional<Lease> lease(long messageId) {
        var entry = entries.get(messageId);
        return entry == null ? Optional.empty() : Optional.ofNullable(entry.lease);
    }

    /** Returns all current and expired leases, for the cleanup after loading. */
    public synchronized List<Lease> leases() {
        return entries.values().stream()
                .map(entry -> entry.lease)
                .filter(lease -> lease != null)
                .toList();
    }

    /** Returns all messages that the table holds. */
    public synchronized List<R> messages() {
        return entries.values().stream()
                .flatMap(entry -> Stream.ofNullable(entry.message))
                .toList();
    }

    /** Removes the entry of a deleted message. */
    public synchronized void forget(long messageId) {
        var entry = entries.remove(messageId);
        if (entry != null) {
            forgetEnd(entry);
        }
        if (entry != null && entry.isHidden) {
            reveal(entry);
        }
        empty = entries.isEmpty();
    }

    /** Removes all entries and stops contributing to the totals, because the queue has been deleted. */
    public synchronized void close() {
        closed = true;
        totals.addLeased(-leased, -leasedBytes);
        totals.addDelayed(-delayed.size(), -delayedBytes);
        leased = 0;
        leasedBytes = 0;
        delayedBytes = 0;
        unpaged = 0;
        entries.clear();
        byHandle.clear();
        ended.clear();
        hidden.clear();
        delayed.clear();
        empty = true;
    }

    /** Returns the number of messages that are hidden because a receiver owns them. */
    public synchronized long leased() {
        return leased;
    }

    /**
     * Returns the memory used by leased messages, in bytes. A message that has not been read from its page uses none.
     */
    public synchronized long leasedBytes() {
        return leasedBytes;
    }

    /** Returns the number of delayed messages, which are hidden but not owned by a receiver. */
    public synchronized long delayed() {
        return delayed.size();
    }

    /** Returns when the first delayed message becomes visible. */
    public synchronized OptionalLong nextDelayed() {
        return delayed.isEmpty() ? OptionalLong.empty() : OptionalLong.of(delayed.first().until);
    }

    /** Returns the first delayed messages that are in memory, in order of due time, up to the given maximum. */
    public synchronized List<R> firstDelayed(int most) {
        return delayed.stream()
                .flatMap(entry -> Stream.ofNullable(entry.message))
                .limit(most)
                .toList();
    }

    /** Returns how many of the hidden messages are not paged. */
    public synchronized long unpaged() {
        return unpaged;
    }

    /** Returns the lease of this handle if it has expired or was released, and its message has had no other since. */
    public synchronized Optional<Lease> endedLease(long handle) {
        return Optional.ofNullable(ended.get(handle));
    }

    private void noteEnd(Entry<R> entry) {
        if (entry.lease != null && entry.lease.handle() > 0) {
            forgetEnd(entry);
            entry.endedHandle = entry.lease.handle();
            ended.put(entry.endedHandle, entry.lease);
        }
    }

    private void forgetEnd(Entry<R> entry) {
        if (entry.endedHandle > 0) {
            ended.remove(entry.endedHandle);
            entry.endedHandle = 0;
        }
    }

    private Entry<R> entry(long messageId) {
        empty = false;
        return entries.computeIfAbsent(messageId, Entry::new);
    }

    private void insert(Entry<R> entry, long until, boolean owned) {
        entry.until = until;
        entry.isOwned = owned;
        entry.isHidden = true;
        hidden.add(entry);
        if (!owned) {
            delayed.add(entry);
        }
        if (owned && entry.lease != null) {
            byHandle.put(entry.lease.handle(), entry);
        }
        count(entry, 1);
    }

    /** Unhides the entry and hands its message to the caller. Returns null if the message has not been read. */
    private @Nullable R remove(Entry<R> entry) {
        reveal(entry);
        if (entry.lease == null) {
            entries.remove(entry.messageId);
            empty = entries.isEmpty();
        }
        return entry.release();
    }

    private void reveal(Entry<R> entry) {
        hidden.remove(entry);
        delayed.remove(entry);
        if (entry.isOwned && entry.lease != null) {
            byHandle.remove(entry.lease.handle(), entry);
        }
        count(entry, -1);
        entry.isHidden = false;
    }

    private void count(Entry<R> entry, int sign) {
        if (entry.message != null && !entry.isPaged) {
            unpaged += sign;
        }
        if (entry.isOwned) {
            leased += sign;
            leasedBytes += sign * entry.bytes;
            if (!closed) {
                totals.addLeased(sign, sign * entry.bytes);
            }
        } else {
            delayedBytes += sign * entry.bytes;
            if (!closed) {
                totals.addDelayed(sign, sign * entry.bytes);
            }
        }
    }

    private static final class Entry<R> implements Comparable<Entry<R>> {
        private final long messageId;
        private @Nullable Lease lease;
        private @Nullable R message;
        private Receiver receiver = Receiver.UNKNOWN;
        private long endedHandle;
        private long until;
        private long bytes;
        private boolean isHidden;
        private boolean isOwned;
        private boolean isPaged;
        private boolean isClaimed;

        Entry(long messageId) {
            this.messageId = messageId;
        }

        void hold(R held, boolean paged, long size) {
            message = held;
            isPaged = paged;
            bytes = size;
        }

        @Nullable
        R release() {
            var held = message;
            message = null;
            bytes = 0;
            return held;
        }

        @Override
        public int compareTo(Entry<R> other) {
            var byTime = Long.compare(until, other.until);
            return byTime != 0 ? byTime : Long.compare(messageId, other.messageId);
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return this == other;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(messageId);
        }
    }
}
