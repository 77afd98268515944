/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.leadership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.replication.state.MemoryState;
import io.quorummq.replication.state.ReplicatedState.Outcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the event orders that could break a leadership:
 *
 * <ol>
 *   <li>The notice that leadership is lost overtakes the notice that it is won.
 *   <li>Raft reports twice that the same term is ready.
 *   <li>Leadership is lost while it is starting.
 *   <li>Starting fails, or the log rejects an entry, while Raft still considers this node the leader.
 *   <li>Stepping down fails the first time.
 *   <li>A leadership transfer fails; the stopped broker must not start again in the same term.
 *   <li>Leadership is transferred to the current leader, so that Raft reports success but no node serves.
 *   <li>Leadership is lost in the middle of a transfer.
 *   <li>Two transfers are requested at the same time.
 *   <li>The node closes while its leadership is starting.
 * </ol>
 */
final class LeaderRoleTest {
    private static final Duration LIMIT = Duration.ofSeconds(2);

    private final UUID self = UUID.randomUUID();
    private final UUID other = UUID.randomUUID();
    private final RecordingLeadershipControl ballot = new RecordingLeadershipControl();
    private final RecordingLeadershipHandler handler = new RecordingLeadershipHandler();
    private final List<ByteBuffer> submitted = new CopyOnWriteArrayList<>();
    private final List<LogWriter> writers = new ArrayList<>();
    private RecordingLeadershipHandler current = handler;
    private LeaderRole leaderRole = leaderRole(handler);

    @AfterEach
    void close() {
        leaderRole.close();
    }

    @Test
    void servesWhenReadyAndStopsWhenLeadershipIsLost() {
        ballot.leadsIn = 3;
        leaderRole.onReady(3);
        await().until(() -> leaderRole.leadership().isPresent());
        var leadership = leaderRole.leadership().orElseThrow();

        ballot.leadsIn = 0;
        leaderRole.onLost(3);

        assertThat(leadership.log().isFenced()).isTrue();
        assertThat(leaderRole.leadership()).isEmpty();
        await().untilAsserted(() -> assertThat(handler.events).containsExactly("lead 3", "lose 3"));
        assertThat(ballot.calls).isEmpty();
    }

    @Test
    void leaderWithDamagedFilesStepsDownOncePerTerm() {
        var damaged = new AtomicBoolean();
        var unsound = new DamagedLeaderMonitor("0", leaderRole, damaged::get);
        ballot.leadsIn = 3;
        leaderRole.onReady(3);
        await().until(() -> leaderRole.leadership().isPresent());
        unsound.check();
        assertThat(handler.events).containsExactly("lead 3");

        damaged.set(true);
        unsound.check();
        unsound.check();

        await().untilAsserted(() -> assertThat(handler.events).containsExactly("lead 3", "hand over 3"));
        await().until(() -> leaderRole.leadership().isEmpty());
    }

    @Test
    void leadershipLostBeforeReadyNeverStarts() {
        leaderRole.onLost(3);
        leaderRole.onReady(3);
        ballot.leadsIn = 4;
        leaderRole.onReady(4);

        await().until(() -> leaderRole.leadership().isPresent());
        assertThat(handler.events).containsExactly("lead 4");
    }

    @Test
    void becomesLeaderAtMostOncePerTerm() {
        ballot.leadsIn = 3;
        leaderRole.onReady(3);
        await().until(() -> leaderRole.leadership().isPresent());
        leaderRole.leadership().orElseThrow().log().fence("as a test");
        leaderRole.onReady(3);

        await().untilAsserted(() -> assertThat(ballot.calls).contains("step down 3"));
        assertThat(handler.events).containsExactly("lead 3", "lose 3");
        assertThat(leaderRole.leadership()).isEmpty();
    }

    @Test
    void leadershipLostDuringStartupEndsAfterStartup() {
        var taking = new CountDownLatch(1);
        var lost = new CountDownLatch(1);
        replaceHandler(new RecordingLeadershipHandler() {
            @Override
            public void becomeLeader(Leadership leadership) throws Exception {
                super.becomeLeader(leadership);
                taking.countDown();
                assertThat(lost.await(10, TimeUnit.SECONDS)).isTrue();
                assertThat(leadership.log().isFenced()).isTrue();
            }
        });
        leaderRole.onReady(3);
        await().until(() -> taking.getCount() == 0);

        leaderRole.onLost(3);
        lost.countDown();

        await().untilAsserted(() -> assertThat(current.events).containsExactly("lead 3", "lose 3"));
        assertThat(leaderRole.leadership()).isEmpty();
    }

    @Test
    void stepsDownPermanentlyWhenStartupFails() {
        replaceHandler(new RecordingLeadershipHandler() {
            @Override
            public void becomeLeader(Leadership leadership) throws Exception {
                super.becomeLeader(leadership);
                throw new IllegalStateException("the journal does not load");
            }
        });
        ballot.leadsIn = 3;

        leaderRole.onReady(3);

        await().untilAsserted(() -> assertThat(ballot.calls).containsExactly("step down 3"));
        assertThat(current.events).containsExactly("lead 3");
        assertThat(current.leaderships.get(0).log().isFenced()).isTrue();
    }

    @Test
    void fencedLeaderTransfersLeadershipOrElseStepsDown() {
        ballot.hasSuccessor = true;
        ballot.leadsIn = 3;
        leaderRole.onReady(3);
        await().until(() -> leaderRole.leadership().isPresent());
        leaderRole.leadership().orElseThrow().log().fence("as a test");
        await().untilAsserted(() -> assertThat(ballot.calls).containsExactly("transfer fenced"));

        ballot.transferFails = true;
        ballot.leadsIn = 4;
        leaderRole.onReady(4);
        await().until(() -> leaderRole.leadership().isPresent());
        leaderRole.leadership().orElseThrow().log().fence("as a test");

        await().untilAsserted(() ->
                assertThat(ballot.calls).containsExactly("transfer fenced", "transfer fenced", "step down 4"));
    }

    @Test
    void retriesFailedStepDown() {
        ballot.leadsIn = 3;
        ballot.stepDownFails = true;
        leaderRole.onReady(3);
        await().until(() -> leaderRole.leadership().isPresent());
        leaderRole.leadership().orElseThrow().log().fence("as a test");
        await().until(() -> ballot.calls.size() == 1);

        ballot.stepDownFails = false;
        leaderRole.stepDownIfStuck();

        await().untilAsserted(() -> assertThat(ballot.calls).containsExactly("step down 3", "step down 3"));
        leaderRole.stepDownIfStuck();
        assertThat(ballot.calls).hasSize(2);
    }

    @Test
    void transferStopsServingThenFencesThenTransfers() throws Exception {
        replaceHandler(new RecordingLeadershipHandler() {
            @Override
            public void prepareToStepDown(Leadership leadership) throws Exception {
                super.prepareToStepDown(leadership);
                leadership.log().append(MemoryState.number(1), new RecordedLogOutcomes().of(1));
            }
        });
        ballot.leadsIn = 3;
        leaderRole.onReady(3);
        await().until(() -> leaderRole.leadership().isPresent());

        leaderRole.transferLeadership(other, LIMIT).get(10, TimeUnit.SECONDS);

        assertThat(submitted).hasSize(1);
        assertThat(ballot.calls).containsExactly("transfer fenced");
        assertThat(current.events).containsExactly("lead 3", "hand over 3");
        assertThat(leaderRole.leadership()).isEmpty();
    }

    @Test
    void failedTransferStepsDownAndNeverResumesTerm() {
        ballot.leadsIn = 3;
        ballot.transferFails = true;
        leaderRole.onReady(3);
        await().until(() -> leaderRole.leadership().isPresent());

        assertThatThrownBy(() -> leaderRole.transferLeadership(other, LIMIT).get(10, TimeUnit.SECONDS))
                .hasRootCauseMessage("not caught up");

        assertThat(ballot.calls).containsExactly("transfer fenced", "step down 3");
        assertThat(leaderRole.leadership()).isEmpty();
        leaderRole.onReady(3);
        leaderRole.onLost(3);
        ballot.leadsIn = 5;
        leaderRole.onReady(5);
        await().until(() -> leaderRole.leadership().isPresent());
        assertThat(handler.events).containsExactly("lead 3", "hand over 3", "lead 5");
    }

    @Test
    void rejectsTransferToSelfWithoutChanges() {
        ballot.leadsIn = 3;
        leaderRole.onReady(3);
        await().until(() -> leaderRole.leadership().isPresent());

        assertThatThrownBy(() -> leaderRole.transferLeadership(self, LIMIT).get(10, TimeUnit.SECONDS))
                .hasRootCauseInstanceOf(IllegalArgumentException.class);

        assertThat(leaderRole.leadership()).isPresent();
        assertThat(handler.events).containsExactly("lead 3");
    }

    @Test
    void leadershipLostDuringTransferIsNotTransferredTwice() {
        replaceHandler(new RecordingLeadershipHandler() {
            @Override
            public void prepareToStepDown(Leadership leadership) throws Exception {
                super.prepareToStepDown(leadership);
                ballot.leadsIn = 0;
                leaderRole.onLost(3);
                leadership.log().append(MemoryState.number(1), new RecordedLogOutcomes().of(1));
            }
        });
        ballot.leadsIn = 3;
        ballot.transferFails = true;
        leaderRole.onReady(3);
        await().until(() -> leaderRole.leadership().isPresent());

        assertThatThrownBy(() -> leaderRole.transferLeadership(other, LIMIT).get(10, TimeUnit.SECONDS))
                .hasRootCauseMessage("not caught up");

        assertThat(submitted).isEmpty();
        assertThat(ballot.calls).containsExactly("transfer fenced");
        assertThat(current.events).containsExactly("lead 3", "hand over 3");
    }

    @Test
    void rejectsSecondConcurrentTransfer() throws Exception {
        ballot.leadsIn = 3;
        leaderRole.onReady(3);
        await().until(() -> leaderRole.leadership().isPresent());

        var first = leaderRole.transferLeadership(other, LIMIT);
        var second = leaderRole.resign();

        first.get(10, TimeUnit.SECONDS);
        assertThatThrownBy(() -> second.get(10, TimeUnit.SECONDS)).hasMessageContaining("is not the leader");
        assertThat(ballot.calls).containsExactly("transfer fenced");
    }

    @Test
    void retiringNodeTransfersLeadershipAndNeverServesAgain() throws Exception {
        ballot.hasSuccessor = true;
        ballot.leadsIn = 3;
        leaderRole.onReady(3);
        await().until(() -> leaderRole.leadership().isPresent());

        leaderRole.retire().get(10, TimeUnit.SECONDS);
        ballot.leadsIn = 4;
        leaderRole.onReady(4);

        await().untilAsserted(() -> assertThat(ballot.calls).containsExactly("transfer fenced", "transfer fenced"));
        assertThat(handler.events).containsExactly("lead 3", "hand over 3");
    }

    @Test
    void retiringNodeWithoutSuccessorDoesNotStepDown() throws Exception {
        ballot.leadsIn = 3;
        leaderRole.onReady(3);
        await().until(() -> leaderRole.leadership().isPresent());

        leaderRole.retire().get(10, TimeUnit.SECONDS);
        leaderRole.stepDownIfStuck();
        leaderRole.close();

        assertThat(ballot.calls).isEmpty();
        assertThat(handler.events).containsExactly("lead 3", "hand over 3");
    }

    @Test
    void retiringAbortsLeadershipThatIsStarting() throws Exception {
        var taking = new CountDownLatch(1);
        replaceHandler(new RecordingLeadershipHandler() {
            @Override
            public void becomeLeader(Leadership leadership) throws Exception {
                super.becomeLeader(leadership);
                taking.countDown();
                await().until(() -> leadership.log().isFenced());
                throw new IllegalStateException("as every write now");
            }
        });
        ballot.hasSuccessor = true;
        ballot.leadsIn = 3;
        leaderRole.onReady(3);
        assertThat(taking.await(10, TimeUnit.SECONDS)).isTrue();

        leaderRole.retire().get(10, TimeUnit.SECONDS);

        await().untilAsserted(() -> assertThat(ballot.calls).containsExactly("transfer fenced"));
        assertThat(leaderRole.leadership()).isEmpty();
    }

    @Test
    void abdicationDoesNotWaitForABrokerThatHangs() throws Exception {
        var hanging = new CountDownLatch(1);
        var released = new CountDownLatch(1);
        replaceHandler(new RecordingLeadershipHandler() {
            @Override
            public void becomeLeader(Leadership leadership) throws Exception {
                hanging.countDown();
                released.await();
            }
        });
        ballot.leadsIn = 3;
        leaderRole.onReady(3);
        assertThat(hanging.await(60, TimeUnit.SECONDS)).isTrue();

        leaderRole.abdicate("without a successor");
        var callsWithoutSuccessor = List.copyOf(ballot.calls);
        ballot.hasSuccessor = true;
        leaderRole.abdicate("with a successor");
        ballot.leadsIn = 5;
        leaderRole.onReady(5);
        leaderRole.abdicate("after another election");

        assertThat(callsWithoutSuccessor).isEmpty();
        assertThat(ballot.calls).containsExactly("transfer fenced", "transfer fenced");
        released.countDown();
    }

    @Test
    void closeEndsLeadershipPermanently() {
        leaderRole.onReady(3);
        await().until(() -> leaderRole.leadership().isPresent());

        leaderRole.close();
        leaderRole.onReady(4);

        assertThat(handler.events).containsExactly("lead 3", "lose 3");
        assertThat(leaderRole.leadership()).isEmpty();
    }

    private void replaceHandler(RecordingLeadershipHandler replacement) {
        leaderRole.close();
        current = replacement;
        leaderRole = leaderRole(replacement);
    }

    private LeaderRole leaderRole(LeadershipHandler leadershipHandler) {
        return new LeaderRole("0", self, ballot, leadershipHandler, (term, onFenced) -> {
            LogSink sink = entry -> {
                submitted.add(entry);
                return CompletableFuture.completedFuture(Outcome.APPLIED);
            };
            var around = new LogWriter.WriterEnvironment("0", sink, () -> 1, System::nanoTime, Runnable::run);
            var writer = new LogWriter(term, LogWriterLimits.DEFAULT, around, onFenced);
            writers.add(writer);
            return writer;
        });
    }

    /** A fake that is the leader in the configured term and records the calls that it receives. */
    private final class RecordingLeadershipControl implements LeadershipControl {
        final List<String> calls = new CopyOnWriteArrayList<>();
        volatile long leadsIn;
        volatile boolean stepDownFails;
        volatile boolean transferFails;
        volatile boolean hasSuccessor;

        @Override
        public CompletableFuture<Void> stepDown(long term) {
            calls.add("step down " + term);
            if (stepDownFails) {
                return CompletableFuture.failedFuture(new IllegalStateException("busy"));
            }
            leadsIn = 0;
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<Void> transfer(UUID member, Duration limit) {
            var fenced = writers.get(writers.size() - 1).isFenced();
            calls.add("transfer " + (fenced ? "fenced" : "NOT fenced"));
            if (transferFails) {
                return CompletableFuture.failedFuture(new IllegalStateException("not caught up"));
            }
            leadsIn = 0;
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public Optional<UUID> successor() {
            return hasSuccessor ? Optional.of(other) : Optional.empty();
        }

        @Override
        public boolean isLeaderInTerm(long term) {
            return leadsIn == term;
        }
    }
}
