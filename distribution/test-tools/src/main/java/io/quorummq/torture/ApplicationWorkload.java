/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.core.thread.Poller;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.torture.fault.Fault;
import io.quorummq.torture.fault.FaultContext;
import io.quorummq.torture.fault.FaultFailure;
import io.quorummq.torture.history.ApplicationHistory;
import io.quorummq.torture.history.ClientLibrary;
import io.quorummq.torture.load.ApplicationLoad;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Runs the {@link ApplicationLoad} on shard 0, and decides which guarantees apply to each disruption. */
final class ApplicationWorkload implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final Duration SILENCE_MAX = Duration.ofMinutes(1);

    /** How long consumers may take after a fault that they need not survive, before they are replaced. */
    private static final Duration REPLACE_AFTER = Duration.ofSeconds(10);

    private static final Duration PERIOD_ALONE = Duration.ofMillis(250);
    private static final Duration PERIOD_BESIDE_OTHERS = Duration.ofSeconds(2);
    private static final int RATE_BESIDE_OTHERS = 8;

    private final LocalCluster cluster;
    private final ApplicationHistory history;
    private final ApplicationLoad load;
    private final LongSupplier nanoTime;
    private final Consumer<String> out;
    private final boolean isAlone;
    private final Duration silenceMax;

    /** During a planned stop, the highest term that it explains. */
    private OptionalLong plannedTerm = OptionalLong.empty();

    private int plannedStops;
    private int checkedStops;

    ApplicationWorkload(LocalCluster cluster, TortureSettings settings, LongSupplier nanoTime, Consumer<String> out) {
        this.cluster = cluster;
        this.nanoTime = nanoTime;
        this.out = out;
        this.isAlone = settings.hasOnlyApplications();
        this.silenceMax = settings.allowsLongOutages() ? SILENCE_MAX.plus(FaultContext.RECOVERY_MAX) : SILENCE_MAX;
        this.history = new ApplicationHistory(nanoTime);
        var pace = isAlone
                ? new ApplicationLoad.Pace(settings.messagesPerSecond(), settings.bodyLength(), PERIOD_ALONE)
                : new ApplicationLoad.Pace(RATE_BESIDE_OTHERS, settings.bodyLength(), PERIOD_BESIDE_OTHERS);
        this.load = new ApplicationLoad(cluster.access(), history, pace, settings.seed(), nanoTime);
    }

    ApplicationLoad load() {
        return load;
    }

    /** Waits until all producers and consumers work, so that the next fault is not blamed for an earlier one. */
    void awaitWorking() throws InterruptedException {
        var since = nanoTime.getAsLong();
        var heartbeat = history.nextHeartbeat();
        var stalled = new ArrayList<>(awaitProducers(since, FaultContext.RECOVERY_MAX));
        stalled.addAll(awaitConsumers(heartbeat, FaultContext.RECOVERY_MAX));
        if (!stalled.isEmpty()) {
            throw new FaultFailure("no service for the applications of " + stalled + "; " + history.exceptions());
        }
    }

    /** Waits for a confirmed send of every producer, and returns the libraries that have none after the given time. */
    List<ClientLibrary> awaitProducers(long since, Duration max) throws InterruptedException {
        return Poller.SYSTEM.poll(max, POLL, () -> history.notServedSince(since), List::isEmpty);
    }

    synchronized void beginDisruption(String fault) {
        plannedTerm = OptionalLong.empty();
        history.beginDisruption(fault);
    }

    /** Declares that the disruption that has just begun is a planned stop. */
    void beginPlannedStop(boolean changesLeader) throws InterruptedException {
        plannedStops++;
        term().ifPresent(term -> plannedTerm = OptionalLong.of(changesLeader ? term + 1 : term));
    }

    /** Ends a planned stop, if there is one. An additional election may have fenced the leader, which is like a crash. */
    void endPlannedStop() throws InterruptedException {
        if (plannedTerm.isEmpty()) {
            return;
        }
        if (term().orElse(Long.MAX_VALUE) <= plannedTerm.getAsLong()) {
            checkedStops++;
            history.wentAsPlanned();
        } else {
            out.accept("  there was an unplanned election, so the sends are checked as after a crash");
        }
        plannedTerm = OptionalLong.empty();
    }

    /** Checks the consumers after a fault that was repaired at the given time, and replaces silent ones. */
    void endFault(Fault fault, long repairedAt) throws InterruptedException {
        var heartbeat = history.nextHeartbeat();
        var silent = awaitConsumers(heartbeat, fault.isSimpleFailover() ? silenceMax : REPLACE_AFTER);
        for (var library : silent) {
            out.accept("  " + library + " gets a new connection; silent: " + history.silentSince(library, heartbeat));
            if (fault.isSimpleFailover()) {
                history.requireReceivedSince(library, heartbeat);
            }
            load.replaceListeners(library);
        }
        if (!silent.isEmpty() || !history.notServedSince(repairedAt).isEmpty()) {
            awaitWorking();
        }
        endPlannedStop();
        history.endFault();
    }

    /** Drains the load, prints the findings, and returns whether all guarantees held. */
    boolean finish(PrintWriter table) throws InterruptedException {
        load.drain();
        var report = history.check();
        report.table(isAlone).forEach(table::println);
        report.exceptions().forEach(out);
        out.accept(checkedStops + " of " + plannedStops + " planned stops had no unplanned election");
        report.violations().forEach(violation -> out.accept("FAILED: " + violation));
        return report.violations().isEmpty();
    }

    @Override
    public void close() {
        load.close();
    }

    private List<ClientLibrary> awaitConsumers(int heartbeat, Duration max) throws InterruptedException {
        return Poller.SYSTEM.poll(
                max,
                POLL,
                () -> ClientLibrary.JMS.stream()
                        .filter(library ->
                                !history.silentSince(library, heartbeat).isEmpty())
                        .toList(),
                List::isEmpty);
    }

    /** Returns the term of shard 0, or nothing if its leader does not respond. */
    private OptionalLong term() throws InterruptedException {
        try {
            return OptionalLong.of(
                    cluster.awaitLeader(FaultContext.RECOVERY_MAX).metrics().term(0));
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }
}
