/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks the history of each message against the delivery guarantees. An instance is used for a single check. */
final class Judge {
    private static final int STORIES_MAX = 10;

    private final Lives lives;
    private final Disturbances disturbances;
    private final Order order;
    private final Aliens aliens;
    private final long backup;
    private final Map<Breach, Breaches> breaches = new EnumMap<>(Breach.class);
    private final Map<Transaction, Parts> openTransactions = new HashMap<>();
    private long sent;
    private long acknowledged;
    private long withdrawn;
    private long received;
    private long duplicates;
    private long twins;
    private long latest;

    /**
     * Creates a checker.
     *
     * @param backup the start time of the backup from which the cluster was restored
     */
    Judge(Lives lives, Disturbances disturbances, Order order, Aliens aliens, long backup) {
        this.lives = lives;
        this.disturbances = disturbances;
        this.order = order;
        this.aliens = aliens;
        this.backup = backup;
    }

    Verdict verdict() {
        lives.each(this::judge);
        openTransactions.values().forEach(this::judge);
        order.judge(
                lives,
                disturbances,
                (producer, sequence) -> producer.life(sequence)
                        .ifPresent(life -> found(Breach.DISORDERED, producer.nameOf(sequence), life)));
        aliens.unexpected().forEach(story -> found(Breach.UNEXPECTED, story));
        aliens.corrupt().forEach(story -> found(Breach.CORRUPT, story));
        var found = new EnumMap<Breach, Verdict.Findings>(Breach.class);
        breaches.forEach((breach, all) -> found.put(breach, new Verdict.Findings(all.count, all.stories)));
        return new Verdict(
                found,
                new Verdict.Counts(
                        sent,
                        acknowledged,
                        sent - acknowledged - withdrawn,
                        withdrawn,
                        received,
                        duplicates,
                        twins,
                        Duration.ofNanos(latest)));
    }

    private void judge(String name, Life life) {
        var receptions = life.receptions();
        count(life, receptions.size());
        if (life.isStaleHandleAccepted() && isSingle(life)) {
            found(Breach.STALE_HANDLE, name, life);
        }
        if (receptions.isEmpty()) {
            if (life.isAcknowledgedBefore(backup)) {
                found(Breach.LOST, name, life);
            }
        } else {
            judge(name, life, receptions);
        }
        var transaction = life.transaction();
        if (transaction != null && !life.isAcknowledged() && !life.isWithdrawn()) {
            openTransactions.computeIfAbsent(transaction, unused -> new Parts()).add(name, life);
        }
    }

    private void count(Life life, int receptions) {
        sent++;
        acknowledged += life.isAcknowledged() ? 1 : 0;
        withdrawn += life.isWithdrawn() ? 1 : 0;
        received += receptions > 0 ? 1 : 0;
        duplicates += receptions > 1 ? 1 : 0;
        twins += isSingle(life) ? 0 : 1;
    }

    /** Returns whether the message must be stored at most once. */
    private boolean isSingle(Life life) {
        return life.isOnce() || !life.isSentTwice(disturbances);
    }

    private void judge(String name, Life life, List<Reception> receptions) {
        var transaction = life.transaction();
        if (life.isWithdrawn()) {
            found(Breach.WITHDRAWN, name, life);
        } else if (transaction != null && receptions.stream().anyMatch(each -> transaction.isOpenAt(each.answered()))) {
            found(Breach.UNCOMMITTED, name, life);
        }
        latest = Math.max(latest, life.lateness(disturbances));
        if (receptions.stream().anyMatch(life::isBeforeDue)) {
            found(Breach.EARLY, name, life);
        }
        if (isVanished(receptions)) {
            found(Breach.VANISHED, name, life);
        }
        if (isSingle(life)) {
            contradiction(receptions).ifPresent(pair -> found(kind(pair, life), name, life));
        }
    }

    /**
     * Returns whether a client received the message without deleting it, although no earlier or later delivery can have
     * deleted it.
     */
    private boolean isVanished(List<Reception> receptions) {
        var deleting = receptions.stream().filter(Reception::mayHaveDeleted).toList();
        return receptions.stream()
                .filter(each -> !each.mayHaveDeleted())
                .anyMatch(each -> deleting.stream().allMatch(other -> each.isCertainlyAfter(other, disturbances)));
    }

    /** Finds two deliveries of which neither can have ended before the other began. */
    private Optional<Pair> contradiction(List<Reception> receptions) {
        for (int i = 0; i < receptions.size(); i++) {
            for (int j = i + 1; j < receptions.size(); j++) {
                var one = receptions.get(i);
                var other = receptions.get(j);
                if (!one.canPrecede(other, disturbances) && !other.canPrecede(one, disturbances)) {
                    return Optional.of(new Pair(one, other));
                }
            }
        }
        return Optional.empty();
    }

    private Breach kind(Pair pair, Life life) {
        if (life.isSentTwice(disturbances)) {
            return Breach.TWICE;
        }
        return pair.one().isAskedAfterDeleteOf(pair.other()) || pair.other().isAskedAfterDeleteOf(pair.one())
                ? Breach.UNDONE
                : Breach.SHARED;
    }

    private void judge(Parts parts) {
        if (parts.received > 0) {
            parts.missing.forEach((name, life) -> found(Breach.TORN, name, life));
        }
    }

    private void found(Breach breach, String name, Life life) {
        var all = breaches.computeIfAbsent(breach, unused -> new Breaches());
        all.add(all.stories.size() < STORIES_MAX ? life.story(name, disturbances) : name);
    }

    private void found(Breach breach, String story) {
        breaches.computeIfAbsent(breach, unused -> new Breaches()).add(story);
    }

    private record Pair(Reception one, Reception other) {}

    private static final class Breaches {
        private final List<String> stories = new ArrayList<>();
        private int count;

        void add(String story) {
            count++;
            if (stories.size() < STORIES_MAX) {
                stories.add(story);
            }
        }
    }

    /** The received and missing messages of a transaction whose outcome is unknown. */
    private static final class Parts {
        private final Map<String, Life> missing = new HashMap<>();
        private int received;

        void add(String name, Life life) {
            if (life.isReceived()) {
                received++;
            } else {
                missing.put(name, life);
            }
        }
    }
}
