/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Runs one benchmark round against one broker: starts the workers, monitors them and collects their measurements. */
final class BenchRound {
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long END_NANOS_MAX = TimeUnit.SECONDS.toNanos(65);

    private final BenchTarget target;
    private final int number;
    private final RoundContext load;
    private final NanoClock clock;
    private final ServerProbe server;
    private final Consumer<String> progress;
    private final List<BenchWorker> producers = new ArrayList<>();
    private final List<BenchWorker> consumers = new ArrayList<>();
    private RoundMetrics.Counts shown = new RoundMetrics.Counts(0, 0, 0);
    private long shownAt;
    private Optional<ServerUsageSnapshot.Change> change = Optional.empty();
    private String phase = "";
    private String fate = "";
    private WindowListener listener = () -> {};

    /**
     * Creates a round.
     *
     * @param progress receives a progress line every second
     */
    BenchRound(BenchTarget target, int number, RoundContext load, ServerProbe server, Consumer<String> progress) {
        this.target = target;
        this.number = number;
        this.load = load;
        this.clock = load.clock();
        this.server = server;
        this.progress = progress;
    }

    /** Sets a listener that is called when the measured time of a round with consumers begins, and when it ends. */
    BenchRound observedBy(WindowListener observer) {
        listener = observer;
        return this;
    }

    /**
     * Runs the round to completion and closes the workers. Worker failures are reported in the result, whereas failures
     * to set up the workers are thrown.
     */
    RoundResult run(BenchWorkerFactory workers) throws Exception {
        List<PhaseMeasurements> figures;
        try (workers) {
            workers.prepare();
            fate = workers.describeUnconsumed();
            try {
                for (int i = 0; i < load.settings().producers(); i++) {
                    producers.add(workers.producer(i));
                }
                var before = server.sample();
                figures = switch (load.settings().mode()) {
                    case LOAD -> load(workers);
                    case FILL -> fill();
                    case FILL_THEN_DRAIN -> fillThenDrain(workers);
                };
                before.ifPresent(this::sampleServerAfterRound);
            } finally {
                load.stopSending();
                load.stopReceiving();
                producers.forEach(BenchWorker::close);
                consumers.forEach(BenchWorker::close);
            }
        }
        return result(figures);
    }

    private List<PhaseMeasurements> load(BenchWorkerFactory workers) throws Exception {
        addConsumers(workers);
        var window = startAndWarmUp("load", consumers);
        listener.sample();
        boolean counted = load.settings().messages().isPresent();
        awaitCondition(() -> timeIsUp() || ended(producers));
        if (load.delays().range().isPresent()) {
            return loadThenDue(window);
        }
        if (counted) {
            awaitAllReceived();
        }
        window.close();
        listener.sample();
        endSending();
        awaitAllReceived();
        endReceiving();
        return List.of(window.figures(target));
    }

    /**
     * Measures the sending phase separately from the wait for the remaining delayed messages, which would otherwise
     * distort the send rate.
     */
    private List<PhaseMeasurements> loadThenDue(MeasurementWindow sending) throws IOException {
        sending.close();
        endSending();
        var sent = sending.figures(target);
        phase = "due";
        var window = new MeasurementWindow(phase, load, server.pids());
        awaitAllReceived();
        window.close();
        endReceiving();
        return List.of(sent, window.figures(target));
    }

    private List<PhaseMeasurements> fill() throws IOException {
        var window = startAndWarmUp("fill", List.of());
        awaitCondition(() -> timeIsUp() || ended(producers));
        window.close();
        endSending();
        return List.of(window.figures(target));
    }

    private List<PhaseMeasurements> fillThenDrain(BenchWorkerFactory workers) throws Exception {
        var filled = fill().get(0);
        addConsumers(workers);
        phase = "drain";
        var window = new MeasurementWindow(phase, load, server.pids());
        load.drainBegins();
        consumers.forEach(BenchWorker::start);
        awaitAllReceived();
        window.close();
        endReceiving();
        return List.of(filled, window.figures(target));
    }

    private void addConsumers(BenchWorkerFactory workers) throws Exception {
        for (int i = 0; i < load.settings().consumers(); i++) {
            consumers.add(workers.consumer(i));
        }
        consumers.addAll(workers.outputConsumers());
    }

    /**
     * Starts the round and returns the measurement window, which opens after the warm-up or, if there is none, before
     * the first message.
     */
    private MeasurementWindow startAndWarmUp(String measured, List<BenchWorker> beside) throws IOException {
        load.begin();
        shownAt = clock.now();
        if (!load.hasWarmUp()) {
            phase = measured;
            var window = new MeasurementWindow(measured, load, server.pids());
            beside.forEach(BenchWorker::start);
            producers.forEach(BenchWorker::start);
            return window;
        }
        phase = "warm-up";
        beside.forEach(BenchWorker::start);
        producers.forEach(BenchWorker::start);
        long until = load.start() + load.settings().warmUp().toNanos();
        awaitCondition(() -> clock.now() - until >= 0 || ended(producers));
        phase = measured;
        return new MeasurementWindow(measured, load, server.pids());
    }

    private boolean timeIsUp() {
        return clock.now() - load.sendUntil() >= 0;
    }

    /**
     * Waits, up to a time limit, for the messages that were already due to be sent and confirmed, even if they are
     * late.
     */
    private void endSending() {
        long deadline = clock.now() + END_NANOS_MAX;
        awaitCondition(() -> ended(producers) || clock.now() - deadline >= 0);
        load.stopSending();
        if (!ended(producers)) {
            load.meter()
                    .failed("producers were still running " + END_NANOS_MAX / 1_000_000_000
                            + " s after they should have stopped");
        }
    }

    private void awaitAllReceived() {
        long quiet = load.settings().quiet().toNanos();
        awaitCondition(() -> (ended(producers) && load.allReceived())
                || ended(consumers)
                || clock.now() - load.lastEvent() >= quiet);
    }

    private void endReceiving() {
        load.stopReceiving();
        long deadline = clock.now() + END_NANOS_MAX;
        awaitCondition(() -> ended(consumers) || clock.now() - deadline >= 0);
        if (!ended(consumers)) {
            load.meter()
                    .failed("consumers were still running " + END_NANOS_MAX / 1_000_000_000
                            + " s after they should have stopped");
        }
    }

    private void sampleServerAfterRound(ServerUsageSnapshot before) {
        try {
            change = server.sample().map(after -> new ServerUsageSnapshot.Change(before, after));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            // Record the failure instead of throwing it, so that the measurements so far are still reported.
            load.meter().failed(FailureFormatter.text(e));
        }
    }

    private static boolean ended(List<BenchWorker> workers) {
        return workers.stream().allMatch(BenchWorker::ended);
    }

    private void awaitCondition(BooleanSupplier over) {
        while (!over.getAsBoolean() && !Thread.currentThread().isInterrupted()) {
            long now = clock.now();
            if (now - shownAt >= PROGRESS_NANOS) {
                showProgress(now);
            }
            clock.waitUntil(now + LOOK_NANOS);
        }
    }

    private void showProgress(long now) {
        var counts = load.meter().counts();
        var since = counts.minus(shown);
        double seconds = (now - shownAt) / 1e9;
        progress.accept(String.format(
                Locale.ROOT,
                "%-12s round %d %-7s %5.0f s  %,9.0f sent/s  %,9.0f received/s  p99 ms confirm %s, end to end %s",
                target.name(),
                number,
                phase,
                (now - load.start()) / 1e9,
                since.confirmed() / seconds,
                since.received() / seconds,
                p99(load.meter().confirmLatency()),
                p99(load.meter().endToEndLatency())));
        shown = counts;
        shownAt = now;
    }

    private static String p99(BenchLatencyRecorder latency) {
        var interval = latency.interval();
        return interval.getTotalCount() == 0
                ? "-"
                : String.format(Locale.ROOT, "%.1f", interval.getValueAtPercentile(99) / 1e3);
    }

    private RoundResult result(List<PhaseMeasurements> figures) {
        var meter = load.meter();
        boolean drained = load.settings().mode() != BenchSettings.Mode.FILL;
        return new RoundResult(
                target,
                number,
                load.delays(),
                figures,
                drained,
                fate,
                load.ledger().confirmed(),
                drained ? load.ledger().missing() : 0,
                meter.duplicateCount(),
                meter.foreignCount(),
                meter.lateness(),
                change,
                meter.failures());
    }

    /** See {@link #observedBy}. */
    interface WindowListener {
        void sample() throws IOException;
    }
}
