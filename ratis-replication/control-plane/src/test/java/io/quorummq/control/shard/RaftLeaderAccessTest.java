/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.queue.NotForwardedException;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.NotSentException;
import io.quorummq.replication.peer.PeerRejectedException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class RaftLeaderAccessTest {
    private static final byte[] REQUEST = {1};

    private final CompletableFuture<byte[]> call = new CompletableFuture<>();
    private final ChangeNotifier change = new ChangeNotifier(Runnable::run);
    private final AtomicReference<Member> leading = new AtomicReference<>(member("n2", 7401));
    private final RaftLeaderAccess leader = new RaftLeaderAccess(
            Optional::empty, () -> Optional.ofNullable(leading.get()), (node, service, request, limit) -> call, change);

    @Test
    void returnsResponseOfForwardedRequest() {
        var answer = leader.forward(REQUEST).orElseThrow();

        call.complete(new byte[] {2});

        assertThat(answer.join()).containsExactly(2);
    }

    @Test
    void unsentRequestIsRetriable() {
        var answer = leader.forward(REQUEST).orElseThrow();
        call.completeExceptionally(new NotSentException("refused connection", new IOException()));

        assertThat(failure(answer)).isInstanceOf(NotForwardedException.class);
    }

    @Test
    void rejectedRequestIsRetriable() {
        var answer = leader.forward(REQUEST).orElseThrow();

        call.completeExceptionally(new PeerRejectedException("this node does not lead"));

        assertThat(failure(answer)).isInstanceOf(NotForwardedException.class);
    }

    @Test
    void otherFailuresLeaveOutcomeUnknown() {
        var answer = leader.forward(REQUEST).orElseThrow();

        call.completeExceptionally(new IOException("connection reset"));

        assertThat(failure(answer)).isInstanceOf(IOException.class);
    }

    @Test
    void propagatesCancellationToLeader() {
        var answer = leader.forward(REQUEST).orElseThrow();

        answer.cancel(false);

        assertThat(call).isCancelled();
    }

    @Test
    void timesOutForwardedRequestWhenAnotherLeaderIsElected() {
        var answer = leader.forward(REQUEST).orElseThrow();

        leading.set(null);
        change.signal();
        leading.set(member("n3", 7402));
        change.signal();

        assertThat(answer)
                .failsWithin(Duration.ofSeconds(20))
                .withThrowableThat()
                .withCauseInstanceOf(TimeoutException.class);
        await().atMost(Duration.ofSeconds(20)).until(call::isCancelled); // The timer's thread cancels it.
    }

    @Test
    void keepsWaitingWhileSameNodeRemainsLeader() {
        var answer = leader.forward(REQUEST).orElseThrow();

        leading.set(null);
        change.signal();
        leading.set(member("n2", 7401));
        change.signal();

        assertThat(answer).isNotDone();
        await().during(Duration.ofSeconds(3)).atMost(Duration.ofSeconds(20)).until(() -> !answer.isDone());
    }

    @Test
    void changeFutureCompletesOnNextLeaderChange() {
        var waited = leader.nextLeaderChange();

        change.signal();

        assertThat(waited).isCompleted();
        assertThat(leader.nextLeaderChange()).isNotDone();
    }

    private static Member member(String name, int port) {
        return new Member(UUID.randomUUID(), name, "127.0.0.1", port);
    }

    private static Throwable failure(CompletableFuture<byte[]> answer) {
        assertThat(answer).isCompletedExceptionally();
        return answer.handle((reply, failure) -> failure).join();
    }
}
