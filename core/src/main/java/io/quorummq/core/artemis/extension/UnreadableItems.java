/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.LogLimiter;
import io.quorummq.core.queue.UnreadableKind;
import io.quorummq.core.queue.UnreadableStatus;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stored items that one engine cannot read, for the log, the cluster status and the metrics. It is not stored, so
 * each engine reports the items again. It calls no other code of the engine under its own lock, so it may be
 * called under any other.
 */
public final class UnreadableItems {
    private static final Logger LOG = LoggerFactory.getLogger(UnreadableItems.class);

    /** Beyond this number of items, only the first item of each further object is counted. */
    static final int ITEMS_MAX = 100_000;

    private static final int IDS_SHOWN_MAX = 3;
    private static final int LINES_PER_MINUTE_MAX = 20;
    private static final int REASON_CHARACTERS_MAX = 300;

    private final Map<Owner, Group> groups = new LinkedHashMap<>();
    private final LogLimiter limiter;
    private int count;

    public UnreadableItems(InstantSource clock) {
        limiter = new LogLimiter(Duration.ofMinutes(1), clock);
    }

    /**
     * Records an item in constant time. Reporting it again has no effect.
     *
     * @param name the engine's name of the queue or other object, with its tenant's prefix
     */
    public synchronized void report(UnreadableKind kind, String name, String id, String reason) {
        var owner = new Owner(kind, name);
        var logSlot = groups.size() % LINES_PER_MINUTE_MAX;
        var group = groups.computeIfAbsent(
                owner,
                absent -> new Group(new LinkedHashSet<>(), LineSanitizer.of(reason, REASON_CHARACTERS_MAX), logSlot));
        if ((count < ITEMS_MAX || group.ids().isEmpty()) && group.ids().add(id)) {
            count++;
            if (limiter.allows(group.logSlot())) {
                var item = new UnreadableStatus(
                        kind, name, 1, List.of(id), LineSanitizer.of(reason, REASON_CHARACTERS_MAX));
                LOG.warn(
                        "Cannot read the stored {}. Unreadable items on this shard so far: {}", item.describe(), count);
            }
        }
    }

    /** Parses a record, or reports it and returns an empty result. The parser must not read from the disk. */
    public <T> Optional<T> parse(String name, String id, Callable<T> parser) {
        try {
            return Optional.of(parser.call());
        } catch (Exception e) {
            report(UnreadableKind.RECORD, name, id, e.toString());
            return Optional.empty();
        }
    }

    /** Forgets an item that was deleted or has become readable. Returns whether it had been reported. */
    public synchronized boolean clear(UnreadableKind kind, String name, String id) {
        var owner = new Owner(kind, name);
        var group = groups.get(owner);
        if (group == null || !group.ids().remove(id)) {
            return false;
        }
        count--;
        if (group.ids().isEmpty()) {
            groups.remove(owner);
        }
        return true;
    }

    /** Forgets all items of one kind of a queue or other object. */
    public synchronized void clear(UnreadableKind kind, String name) {
        var group = groups.remove(new Owner(kind, name));
        if (group != null) {
            count -= group.ids().size();
        }
    }

    /** Returns one entry for each kind and object, in the order in which they were first reported. */
    public synchronized List<UnreadableStatus> status() {
        return groups.entrySet().stream()
                .map(entry -> entry.getValue().statusOf(entry.getKey()))
                .toList();
    }

    private record Owner(UnreadableKind kind, String name) {}

    /** Each log slot allows one line per minute, so that the items of one object do not hide those of another. */
    private record Group(Set<String> ids, String reason, int logSlot) {
        UnreadableStatus statusOf(Owner owner) {
            return new UnreadableStatus(
                    owner.kind(),
                    owner.name(),
                    ids.size(),
                    ids.stream().limit(IDS_SHOWN_MAX).toList(),
                    reason);
        }
    }
}
