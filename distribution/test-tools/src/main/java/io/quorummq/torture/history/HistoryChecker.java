/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks the history of each message of a run of the fault-injection test against the
 * delivery guarantees. An instance is used for a single check.
 */
final class HistoryChecker {
    private static final int STORIES_MAX = 10;

    private final MessageHistories lives;
    private final DisruptionPeriods disturbances;
    private final DeliveryOrderChecker order;
    private final UnexpectedMessages aliens;
    private final long backup;
    private final Map<GuaranteeViolation, ViolationCollector> breaches = new EnumMap<>(GuaranteeViolation.class);
    private final Map<TransactionHistory, TransactionMessages> openTransactions = new HashMap<>();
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
    HistoryChecker(
            MessageHistories lives,
            DisruptionPeriods disturbances,
            DeliveryOrderChecker order,
            UnexpectedMessages aliens,
            long backup) {
        this.lives = lives;
        this.disturbances = disturbances;
        this.order = order;
        this.aliens = aliens;
        this.backup = backup;
    }

    HistoryCheckResult verdict() {
        lives.each(this::checkGuarantees);
        openTransactions.values().forEach(this::checkGuarantees);
        order.check(
                lives,
                disturbances,
                (producer, sequence) -> producer.historyOf(sequence)
                        .ifPresent(life ->
                                recordViolation(GuaranteeViolation.DISORDERED, producer.nameOf(sequence), life)));
        aliens.unexpected().forEach(story -> recordViolation(GuaranteeViolation.UNEXPECTED, story));
        aliens.corrupt().forEach(story -> recordViolation(GuaranteeViolation.CORRUPT, story));
        var found = new EnumMap<GuaranteeViolation, HistoryCheckResult.Findings>(GuaranteeViolation.class);
        breaches.forEach((breach, all) -> found.put(breach, new HistoryCheckResult.Findings(all.count, all.stories)));
        return new HistoryCheckResult(
                found,
                new HistoryCheckResult.Counts(
                        sent,
                        acknowledged,
                        sent - acknowledged - withdrawn,
                        withdrawn,
                        received,
                        duplicates,
                        twins,
                        Duration.ofNanos(latest)));
    }

    private void checkGuarantees(String name, MessageHistory life) {
        var receptions = life.receptions();
        count(life, receptions.size());
        if (life.isStaleHandleAccepted() && isSingle(life)) {
            recordViolation(GuaranteeViolation.STALE_HANDLE, name, life);
        }
        if (receptions.isEmpty()) {
            if (life.isAcknowledgedBefore(backup)) {
                recordViolation(GuaranteeViolation.LOST, name, life);
            }
        } else {
            checkGuarantees(name, life, receptions);
        }
        var transaction = life.transaction();
        if (transaction != null && !life.isAcknowledged() && !life.isRolledBack()) {
            openTransactions
                    .computeIfAbsent(transaction, _ -> new TransactionMessages())
                    .add(name, life);
        }
    }

    private void count(MessageHistory life, int receptions) {
        sent++;
        acknowledged += life.isAcknowledged() ? 1 : 0;
        withdrawn += life.isRolledBack() ? 1 : 0;
        received += receptions > 0 ? 1 : 0;
        duplicates += receptions > 1 ? 1 : 0;
        twins += isSingle(life) ? 0 : 1;
    }

    /** Returns whether the message must be stored at most once. */
    private boolean isSingle(MessageHistory life) {
        return life.hasDuplicateId() || !life.mayHaveBeenSentTwice(disturbances);
    }

    private void checkGuarantees(String name, MessageHistory life, List<ObservedDelivery> receptions) {
        var transaction = life.transaction();
        if (life.isRolledBack()) {
            recordViolation(GuaranteeViolation.WITHDRAWN, name, life);
        } else if (transaction != null && receptions.stream().anyMatch(each -> transaction.isOpenAt(each.answered()))) {
            recordViolation(GuaranteeViolation.UNCOMMITTED, name, life);
        }
        latest = Math.max(latest, life.lateness(disturbances));
        if (receptions.stream().anyMatch(life::isBeforeDue)) {
            recordViolation(GuaranteeViolation.EARLY, name, life);
        }
        if (isVanished(receptions)) {
            recordViolation(GuaranteeViolation.VANISHED, name, life);
        }
        if (isSingle(life)) {
            findConflict(receptions).ifPresent(pair -> recordViolation(kind(pair, life), name, life));
        }
    }

    /**
     * Returns whether a client received the message without deleting it, although no earlier or later delivery can have
     * deleted it.
     */
    private boolean isVanished(List<ObservedDelivery> receptions) {
        var deleting =
                receptions.stream().filter(ObservedDelivery::mayHaveDeleted).toList();
        return receptions.stream()
                .filter(each -> !each.mayHaveDeleted())
                .anyMatch(each -> deleting.stream().allMatch(other -> each.isCertainlyAfter(other, disturbances)));
    }

    /** Finds two deliveries of which neither can have ended before the other began. */
    private Optional<ConflictingDeliveries> findConflict(List<ObservedDelivery> receptions) {
        for (int i = 0; i < receptions.size(); i++) {
            for (int j = i + 1; j < receptions.size(); j++) {
                var one = receptions.get(i);
                var other = receptions.get(j);
                if (!one.canPrecede(other, disturbances) && !other.canPrecede(one, disturbances)) {
                    return Optional.of(new ConflictingDeliveries(one, other));
                }
            }
        }
        return Optional.empty();
    }

    private GuaranteeViolation kind(ConflictingDeliveries pair, MessageHistory life) {
        if (life.mayHaveBeenSentTwice(disturbances)) {
            return GuaranteeViolation.TWICE;
        }
        return pair.one().isAskedAfterDeleteOf(pair.other()) || pair.other().isAskedAfterDeleteOf(pair.one())
                ? GuaranteeViolation.UNDONE
                : GuaranteeViolation.SHARED;
    }

    private void checkGuarantees(TransactionMessages parts) {
        if (parts.received > 0) {
            parts.missing.forEach((name, life) -> recordViolation(GuaranteeViolation.TORN, name, life));
        }
    }

    private void recordViolation(GuaranteeViolation breach, String name, MessageHistory life) {
        var all = breaches.computeIfAbsent(breach, _ -> new ViolationCollector());
        all.add(all.stories.size() < STORIES_MAX ? life.timeline(name, disturbances) : name);
    }

    private void recordViolation(GuaranteeViolation breach, String story) {
        breaches.computeIfAbsent(breach, _ -> new ViolationCollector()).add(story);
    }

    private record ConflictingDeliveries(ObservedDelivery one, ObservedDelivery other) {}

    private static final class ViolationCollector {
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
    private static final class TransactionMessages {
        private final Map<String, MessageHistory> missing = new HashMap<>();
        private int received;

        void add(String name, MessageHistory life) {
            if (life.isReceived()) {
                received++;
            } else {
                missing.put(name, life);
            }
        }
    }
}
