/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.leadership.LeaderLog;
import io.quorummq.replication.leadership.Leadership;
import io.quorummq.replication.leadership.LeadershipHandler;
import io.quorummq.replication.state.StoreState;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a broker while this node is the leader. A new {@link ShardEngine} is created for each leadership term. */
public final class LeaderBrokerLifecycle implements LeadershipHandler {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderBrokerLifecycle.class);

    private final int shard;
    private final Callable<StoreState> state;
    private final BrokerPreparer activation;
    private final ChangeNotifier change;
    private final LongSupplier nanoTicker;
    private final CompletableFuture<Void> first = new CompletableFuture<>();
    private volatile @Nullable LeaderContext serving;
    private volatile @Nullable LeaderFiles sealed;
    private volatile Duration lastActivation = Duration.ZERO;
    private volatile Consumer<EngineTerm> observer = unobserved -> {};
    private @Nullable EngineTerm term;

    /** The files and the engine of the term in which this node is currently serving. */
    public record LeaderContext(LeaderFiles files, ShardEngine engine) {
        /** Returns the engine as the embedded broker, which it is except in a simulation. */
        public ActiveBroker broker() {
            return (ActiveBroker) engine;
        }
    }

    /** Creates the broker of a new leader without starting it, after writing any files that must exist first. */
    public interface BrokerPreparer {
        ShardEngine prepare(LeaderFiles files) throws Exception;

        /** Returns whether the shard has been handed to another site, in which case its leader starts no engine. */
        default boolean isSealed(LeaderFiles files) throws IOException {
            return false;
        }
    }

    LeaderBrokerLifecycle(
            int shard,
            Callable<StoreState> state,
            BrokerPreparer activation,
            ChangeNotifier change,
            LongSupplier nanoTicker) {
        this.shard = shard;
        this.state = state;
        this.activation = activation;
        this.change = change;
        this.nanoTicker = nanoTicker;
    }

    /** Returns the current leader context, if this node is serving. Callers must not cache the result. */
    Optional<LeaderContext> serving() {
        return Optional.ofNullable(serving);
    }

    /** Returns the files of the current term, if this node is the leader of a sealed shard. */
    public Optional<LeaderFiles> sealed() {
        return Optional.ofNullable(sealed);
    }

    /** Returns a future that completes when this node first starts serving, or fails if its first attempt fails. */
    public CompletableFuture<Void> firstActivation() {
        return first;
    }

    /** Returns how long the most recent activation took, from becoming the leader to serving clients. */
    public Duration lastActivation() {
        return lastActivation;
    }

    /** Ends the wait for a first activation that will never finish. */
    public void failFirstActivation(String reason) {
        first.completeExceptionally(new IllegalStateException(reason));
    }

    /** Sets the observer that receives each leadership before its engine starts. */
    public void observeTerms(Consumer<EngineTerm> newObserver) {
        observer = newObserver;
    }

    @Override
    public void becomeLeader(Leadership leadership) throws Exception {
        var begun = new EngineTerm(leadership.log());
        term = begun;
        observer.accept(begun);
        try {
            activate(leadership.log());
        } catch (Exception | Error e) {
            begun.enter(EngineTerm.Phase.RELEASED);
            throw e;
        }
        begun.serve(serving().map(LeaderContext::engine).orElse(null));
    }

    /** Prepares the files and starts an engine that writes to the given log. */
    public void activate(LeaderLog log) throws Exception {
        var begun = nanoTicker.getAsLong();
        var files = new LeaderFiles(log, state.call().store());
        try {
            if (activation.isSealed(files)) {
                sealed = files;
                first.complete(null);
                change.signal();
                return;
            }
            var broker = activation.prepare(files);
            broker.start();
            serving = new LeaderContext(files, broker);
        } catch (Exception | Error e) {
            first.completeExceptionally(e);
            throw e;
        }
        lastActivation = Duration.ofNanos(nanoTicker.getAsLong() - begun);
        LOG.info(
                "Serving as the leader{} in term {}; activation took {} ms",
                shard == 0 ? "" : " of shard " + shard,
                log.term(),
                lastActivation.toMillis());
        first.complete(null);
        change.signal();
    }

    /**
     * Steps down if the engine has stopped unexpectedly. Such an engine cannot resume, so the next leader recovers from
     * the replicated files.
     */
    public void stepDownIfEngineStopped() {
        var now = serving;
        if (now != null && !now.engine().isActive() && now.equals(serving)) {
            now.files().fence("the engine stopped unexpectedly; see the preceding log entries");
        }
    }

    @Override
    public void prepareToStepDown(Leadership leadership) {
        endTerm(() -> {
            // The engine stays accessible meanwhile, because requests in progress may involve several shards.
            serving().ifPresent(last -> last.engine().drain(leadership.log()::isFenced));
            deactivate(leadership.log().isFenced() ? ShardEngine::abandon : ShardEngine::close);
        });
    }

    @Override
    public void loseLeadership(Leadership leadership) {
        endTerm(() -> deactivate(ShardEngine::abandon));
    }

    private void endTerm(Runnable stop) {
        var ending = Optional.ofNullable(term);
        term = null;
        ending.ifPresent(last -> last.enter(EngineTerm.Phase.STOPPING));
        try {
            stop.run();
        } finally {
            ending.ifPresent(last -> last.enter(EngineTerm.Phase.RELEASED));
        }
    }

    @Override
    public void leaderChanged() {
        change.signal();
    }

    /** Stops the broker, after first making it inaccessible to callers. */
    public void deactivate(Consumer<ShardEngine> stopper) {
        var last = serving;
        serving = null;
        sealed = null;
        change.signal();
        if (last != null) {
            stopper.accept(last.engine());
        }
    }
}
