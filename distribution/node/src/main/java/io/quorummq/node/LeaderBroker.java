/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.leadership.Leadership;
import io.quorummq.replication.leadership.LeadershipHandler;
import io.quorummq.replication.state.StoreState;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a broker for as long as this node leads: one {@link ActiveBroker} for each term in which it does. */
final class LeaderBroker implements LeadershipHandler {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderBroker.class);

    private final StoreState state;
    private final Activation activation;
    private final Change change;
    private final LongSupplier nanoTicker;
    private final CompletableFuture<Void> first = new CompletableFuture<>();
    private volatile @Nullable Serving serving;
    private volatile boolean holdsPorts;
    private volatile Duration lastActivation = Duration.ZERO;

    /** What serves while this node leads in one term. */
    record Serving(Leadership leadership, LeaderFiles files, ActiveBroker broker) {}

    /** Makes the broker of a new leader, not yet started, after whatever has to be in the files before it. */
    interface Activation {
        ActiveBroker prepare(LeaderFiles files) throws Exception;
    }

    LeaderBroker(StoreState state, Activation activation, Change change, LongSupplier nanoTicker) {
        this.state = state;
        this.activation = activation;
        this.change = change;
        this.nanoTicker = nanoTicker;
    }

    /** What serves now; ask again each time. */
    Optional<Serving> serving() {
        return Optional.ofNullable(serving);
    }

    /** Whether a broker runs, starts or stops, be it after the leadership is lost: its ports are taken, then, and not by others. */
    boolean holdsPorts() {
        return holdsPorts;
    }

    /** Completes when this node could serve for the first time, and fails when its first attempt failed. */
    CompletableFuture<Void> first() {
        return first;
    }

    /** How long it took from becoming leader until clients were served, the last time. */
    Duration lastActivation() {
        return lastActivation;
    }

    @Override
    public void becomeLeader(Leadership leadership) throws Exception {
        var begun = nanoTicker.getAsLong();
        var files = new LeaderFiles(leadership, state.store());
        holdsPorts = true;
        try {
            var broker = activation.prepare(files);
            broker.start();
            serving = new Serving(leadership, files, broker);
        } catch (Exception | Error e) {
            holdsPorts = false;
            first.completeExceptionally(e);
            throw e;
        }
        lastActivation = Duration.ofNanos(nanoTicker.getAsLong() - begun);
        LOG.info(
                "Serving as the leader in term {}; activation took {} ms",
                leadership.term(),
                lastActivation.toMillis());
        first.complete(null);
        change.happened();
    }

    /** An engine that stopped by itself cannot go on: the node steps down, and the next leader begins with what is in the files. */
    void endIfEngineStopped() {
        var now = serving;
        if (now != null && !now.broker().isActive() && now.equals(serving)) {
            now.leadership().log().fence("the engine stopped unexpectedly; see the preceding log entries");
        }
    }

    @Override
    public void handOver(Leadership leadership) {
        end(ActiveBroker::close);
    }

    @Override
    public void loseLeadership(Leadership leadership) {
        end(ActiveBroker::abandon);
    }

    @Override
    public void leaderChanged() {
        change.happened();
    }

    /** Nobody gets at the broker any more before it stops. */
    private void end(Consumer<ActiveBroker> way) {
        var last = serving;
        serving = null;
        change.happened();
        try {
            if (last != null) {
                way.accept(last.broker());
            }
        } finally {
            holdsPorts = false;
        }
    }
}
