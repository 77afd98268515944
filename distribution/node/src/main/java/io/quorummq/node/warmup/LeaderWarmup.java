/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.warmup;

import io.quorummq.control.shard.ActiveBroker;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.storage.Storage;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.file.FileTrees;
import io.quorummq.core.memory.MemoryAlarm;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.thread.Threads;
import io.quorummq.replication.artemis.BindingsWarmup;
import io.quorummq.replication.artemis.ReplicatedStorage;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.leadership.WarmupLeadership;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warms up a follower by running a leader's workload on scratch files. The first engine starts in a process spend
 * seconds on class loading and JIT compilation, which would otherwise delay a failover.
 */
public final class LeaderWarmup {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderWarmup.class);
    /**
     * The first round only loads the classes and should finish before this node is needed as the leader. The later
     * rounds trigger JIT compilation.
     */
    private static final int MESSAGES_FIRST = 10;

    private static final int MESSAGES = 600;
    private static final int BINDINGS_ROUND = 1;
    private static final int WAIT_SECONDS_MAX = 30;

    private final Path data;
    private final BrokerConfiguration configuration;
    private final InstantSource clock;
    private final SecureRandom random;
    private final int timesMax;

    /**
     * Creates the warm-up.
     *
     * @param data the node's data directory, in which the scratch files are created
     * @param timesMax the maximum number of warm-up rounds
     */
    public LeaderWarmup(
            Path data, BrokerConfiguration configuration, InstantSource clock, SecureRandom random, int timesMax) {
        this.data = data;
        this.configuration = configuration;
        this.clock = clock;
        this.random = random;
        this.timesMax = timesMax;
    }

    /**
     * Starts the warm-up in the background. It waits for the election so as not to slow it down, and is skipped if this
     * node is the leader by then.
     */
    public void start(Shard shard) {
        if (timesMax == 0) {
            return;
        }
        Threads.start("rehearsal", () -> {
            awaitLeader(shard);
            awaitFiles(shard);
            if (shard.serving().isEmpty()) {
                perform(() -> {
                    if (shard.raft().isReceivingSnapshot()) {
                        awaitFiles(shard);
                    }
                    return shard.otherLeader().isPresent();
                });
            }
        });
    }

    private static void awaitLeader(Shard shard) {
        for (var next = shard.nextChange(); !shard.knowsLeader(); next = shard.nextChange()) {
            next.join();
        }
    }

    /**
     * Waits for any snapshot transfer to this node to finish, because the cluster may be waiting for it. The leader
     * indicates within a second whether a transfer is needed.
     */
    private static void awaitFiles(Shard shard) {
        do {
            shard.nextChange()
                    .copy()
                    .completeOnTimeout(null, 1, TimeUnit.SECONDS)
                    .join();
        } while (shard.raft().isReceivingSnapshot());
    }

    /**
     * Runs the warm-up. Failures are logged and otherwise harmless.
     *
     * @param wanted checked before each message; the warm-up ends early once it returns false
     */
    void perform(BooleanSupplier wanted) {
        var scratch = data.resolve("rehearsal");
        var begun = System.nanoTime();
        try {
            FileTrees.delete(scratch);
            var times = play(scratch, wanted);
            LOG.info(
                    "Completed {} leader warm-up rounds in {} ms",
                    times,
                    TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (Exception e) {
            LOG.warn("Leader warm-up failed; a failover to this node will take longer", e);
        } finally {
            dropQuietly(scratch);
        }
    }

    /** Runs the warm-up rounds and returns how many were run. */
    int play(Path scratch, BooleanSupplier wanted) throws Exception {
        var times = 0;
        try (var files = new WarmupLeadership(scratch.resolve("engine"), clock, System::nanoTime);
                var bindings = new WarmupLeadership(scratch.resolve("bindings"), clock, System::nanoTime)) {
            for (; times < timesMax && wanted.getAsBoolean(); times++) {
                Storage storage = new ReplicatedStorage(filesOf(files), new UUID(0, 0), scratch, 0);
                if (times == BINDINGS_ROUND) {
                    storage = new BindingsWarmup(storage, filesOf(bindings), wanted);
                }
                serve(storage, times, wanted);
                files.leadership().log().barrier().get(WAIT_SECONDS_MAX, TimeUnit.SECONDS);
            }
        }
        return times;
    }

    private static LeaderFiles filesOf(WarmupLeadership scratch) throws IOException {
        return new LeaderFiles(scratch.leadership(), scratch.store());
    }

    private void serve(Storage storage, int time, BooleanSupplier wanted) throws Exception {
        var credential = Credential.generate(random).withFullAccess();
        try (var broker = new ActiveBroker(
                configuration.freshCopy().isolated().alwaysPaging(WarmupClients.PAGED_QUEUE),
                MemoryBudget.ofThisProcess(),
                MemoryAlarm.disabled(MemoryBudget.ofThisProcess()),
                storage,
                secretId -> Optional.of(credential),
                clock,
                random,
                FeatureLevel.LATEST)) {
            broker.start();
            new WarmupClients(broker, credential, clock, random, wanted)
                    .generateLoad(new QueueName("rehearsal-" + time), time == 0 ? MESSAGES_FIRST : MESSAGES);
        }
    }

    private static void dropQuietly(Path directory) {
        try {
            FileTrees.delete(directory);
        } catch (IOException e) {
            LOG.warn(
                    "Failed to delete {}, a scratch directory of the leader warm-up; will retry at the next " + "start",
                    directory,
                    e);
        }
    }
}
