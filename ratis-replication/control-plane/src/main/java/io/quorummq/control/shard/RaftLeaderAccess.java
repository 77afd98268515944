/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.NotForwardedException;
import io.quorummq.core.queue.ShardLeader;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.NotSentException;
import io.quorummq.replication.peer.PeerClient;
import io.quorummq.replication.peer.PeerRejectedException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Provides access to the current Raft leader: the local broker if this node is the leader, and otherwise request
 * forwarding to the leader.
 */
final class RaftLeaderAccess implements ShardLeader {
    /** The timeout for a forwarded request. A receive waits for at most 30 s, and all other requests take much less. */
    private static final Duration FORWARD_MAX = Duration.ofSeconds(40);

    /**
     * The time left for a forwarded request after a leader change. A former leader rejects the requests that it has not
     * executed much sooner than this, unless it is unreachable.
     */
    private static final Duration LAST_WORD_MAX = Duration.ofMillis(500);

    private final Supplier<Optional<Broker>> own;
    private final Supplier<Optional<Member>> other;
    private final PeerClient peers;
    private final ChangeNotifier change;
    private final Set<InFlightForward> unanswered = ConcurrentHashMap.newKeySet();

    /**
     * Creates the leader accessor.
     *
     * @param other supplies the current leader if it is another node
     */
    RaftLeaderAccess(
            Supplier<Optional<Broker>> own, Supplier<Optional<Member>> other, PeerClient peers, ChangeNotifier change) {
        this.own = own;
        this.other = other;
        this.peers = peers;
        this.change = change;
        watch();
    }

    /**
     * Watches for leader changes with one callback for all requests. A callback per request would accumulate in a
     * future that may remain incomplete for a long time.
     */
    private void watch() {
        BackgroundTasks.whenDone(change.next(), (done, failure) -> {
            watch();
            unanswered.forEach(this::shortenTimeoutIfLeaderChanged);
        });
    }

    private void shortenTimeoutIfLeaderChanged(InFlightForward request) {
        if (broker().isPresent()
                || other.get()
                        .filter(leader -> !request.to.equals(leader.peerAddress()))
                        .isPresent()) {
            request.answer.orTimeout(LAST_WORD_MAX.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public Optional<Broker> broker() {
        return own.get();
    }

    @Override
    public Optional<CompletableFuture<byte[]>> forward(byte[] request) {
        return other.get().map(leader -> forward(peers, leader.peerAddress(), request));
    }

    @Override
    public Optional<CompletableFuture<byte[]>> forwardBrief(byte[] request) {
        return other.get().map(leader -> forward(peers::callBriefly, leader.peerAddress(), request));
    }

    private CompletableFuture<byte[]> forward(PeerClient transport, NodeAddress leader, byte[] request) {
        var call = transport.call(leader, ForwardingService.NAME, request, FORWARD_MAX);
        var answer = ForwardedCall.of(call, failure -> translateFailure(leader, failure));
        var forwarded = new InFlightForward(leader, answer);
        unanswered.add(forwarded);
        BackgroundTasks.whenDone(answer, (reply, failure) -> {
            unanswered.remove(forwarded);
            call.cancel(false);
        });
        shortenTimeoutIfLeaderChanged(forwarded); // The leader may have changed since it was looked up.
        return answer;
    }

    private static Throwable translateFailure(NodeAddress leader, Throwable failure) {
        return failure instanceof NotSentException || failure instanceof PeerRejectedException
                ? new NotForwardedException(
                        "node " + leader + " did not accept the forwarded request: " + failure.getMessage(), failure)
                : failure;
    }

    @Override
    public CompletableFuture<Void> nextLeaderChange() {
        return change.next();
    }

    /** A forwarded request that is in flight. Instances are compared by identity. */
    private static final class InFlightForward {
        private final NodeAddress to;
        private final CompletableFuture<byte[]> answer;

        InFlightForward(NodeAddress to, CompletableFuture<byte[]> answer) {
            this.to = to;
            this.answer = answer;
        }
    }
}
