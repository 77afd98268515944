/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.thread.Poller;
import io.quorummq.torture.fault.FaultFailure;
import io.quorummq.torture.history.ClientHistory;
import io.quorummq.torture.history.GroupHistory;
import io.quorummq.torture.load.LoadSettings;
import io.quorummq.torture.load.TortureLoad;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The clients of one tenant in a run of the fault-injection test, and what they observed. */
final class TenantWorkload implements AutoCloseable {
    private static final Duration DRAIN_MAX = Duration.ofMinutes(10);

    private final Credential login;
    private final LoadSettings settings;
    private final LoadFactory loads;
    private final LongSupplier nanoTime;
    private final Consumer<String> out;
    private final ClientHistory history;
    private final GroupHistory groups;
    private volatile @Nullable TortureLoad load;
    private volatile int shard;
    private volatile boolean isSending = true;

    TenantWorkload(
            Credential login,
            int shard,
            LoadSettings settings,
            LoadFactory loads,
            LongSupplier nanoTime,
            Consumer<String> out) {
        this.login = login;
        this.shard = shard;
        this.settings = settings;
        this.loads = loads;
        this.nanoTime = nanoTime;
        this.out = out;
        this.history = new ClientHistory(nanoTime);
        this.groups = new GroupHistory(nanoTime);
    }

    Credential login() {
        return login;
    }

    int shard() {
        return shard;
    }

    void movedTo(int other) {
        shard = other;
    }

    /** Returns the load, which must have been started. */
    TortureLoad load() {
        return Objects.requireNonNull(load);
    }

    /** Runs a separate load for the given time and drains it. Fails if it violates a guarantee. */
    void warmUp(Duration time) throws Exception {
        var own = new ClientHistory(nanoTime);
        try (var brief = loads.create(own, settings.withDelaysTo(1))) {
            brief.start();
            Poller.SYSTEM.sleep(time);
            brief.stopSending();
            brief.drain(DRAIN_MAX);
        }
        var verdict = own.check();
        if (!verdict.isValid()) {
            throw new FaultFailure(
                    "guarantees were violated before any fault was injected: " + verdict.describeViolations());
        }
    }

    void start() throws Exception {
        var started = loads.create(history, settings);
        load = started;
        started.failEndpoint(true);
        if (hasQueues()) {
            started.keepForRewind();
        }
        started.start();
        if (hasQueues()) {
            started.startGroups(groups);
        }
    }

    boolean isSending() {
        return isSending;
    }

    /** Stops the producers for good. The consumers continue. */
    void stopSending() throws InterruptedException {
        isSending = false;
        load().stopSending();
    }

    /** Stops the producers, receives everything, and rewinds one queue. */
    void drain() throws Exception {
        stopSending();
        if (!load().moverCounts().isEmpty()) {
            out.accept("messages moved in transactions across shards: " + String.join(", ", load().moverCounts()));
        }
        load().drain(DRAIN_MAX);
        if (load().hasReconnected()) {
            out.accept("a JMS consumer did not receive some messages until it reconnected");
        }
        load().failEndpoint(false);
        if (hasQueues()) {
            load().rewind();
        }
    }

    ClientHistory history() {
        return history;
    }

    /** Receives, with new consumers, whatever is stored after {@link #drain} and a restart of the cluster. */
    void drainAgain() throws Exception {
        try (var again = loads.create(history, settings)) {
            if (hasQueues()) {
                out.accept(again.consumeRewound() + " messages were redelivered after a rewind");
                again.startGroupConsumers(groups);
            }
            again.startConsumers();
            again.drain(DRAIN_MAX);
        }
    }

    /**
     * Checks the history, prints the findings, and returns whether all guarantees held.
     *
     * @param isDrained whether all messages have been received; otherwise only the counts are meaningful
     */
    boolean check(boolean isDrained) {
        var verdict = history.check();
        var halfMessages = load().halfMessageCounts();
        out.accept(verdict.summary());
        if (hasQueues()) {
            out.accept((halfMessages.arePlausible() ? "" : "FAILED: ") + halfMessages);
        }
        if (isDrained && !verdict.isValid()) {
            out.accept("FAILED: " + verdict.describeViolations());
        }
        return isDrained && (!hasQueues() || checkGroups()) && verdict.isValid() && halfMessages.arePlausible();
    }

    private boolean checkGroups() {
        var verdict = groups.check();
        out.accept(verdict.summary());
        if (!verdict.isValid()) {
            out.accept("FAILED: " + verdict.describeFailure());
        }
        return verdict.isValid();
    }

    private boolean hasQueues() {
        return settings.outlets().hasQueues();
    }

    @Override
    public void close() {
        var started = load;
        if (started != null) {
            started.close();
        }
    }

    /** Creates a load with this tenant's credential. */
    interface LoadFactory {
        TortureLoad create(ClientHistory history, LoadSettings settings);
    }
}
