/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.Leader;
import io.quorummq.core.queue.NotForwardedException;
import io.quorummq.core.thread.Unattended;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.NodeAddress;
import io.quorummq.replication.peer.NotSentException;
import io.quorummq.replication.peer.PeerRefusal;
import io.quorummq.replication.peer.Peers;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Who serves the queues, by Raft's word. */
final class NodeLeader implements Leader {
    /** A receive waits 30 s at most, anything else much less. */
    private static final Duration FORWARD_MAX = Duration.ofSeconds(40);

    /** A node that has lost the leadership refuses what it has not done much sooner, unless it has vanished. */
    private static final Duration LAST_WORD_MAX = Duration.ofSeconds(2);

    private final Supplier<Optional<Broker>> own;
    private final Supplier<Optional<Member>> other;
    private final Peers peers;
    private final Change change;
    private final Set<Forwarded> unanswered = ConcurrentHashMap.newKeySet();

    /** @param other the member that leads, when it is another than this node */
    NodeLeader(Supplier<Optional<Broker>> own, Supplier<Optional<Member>> other, Peers peers, Change change) {
        this.own = own;
        this.other = other;
        this.peers = peers;
        this.change = change;
        watch();
    }

    /** One watch for all requests: each would leave its traces in a future that may stay for long. */
    private void watch() {
        Unattended.whenDone(change.next(), (done, failure) -> {
            watch();
            unanswered.forEach(this::expectLastWord);
        });
    }

    private void expectLastWord(Forwarded request) {
        if (broker().isPresent()
                || other.get()
                        .filter(leader -> !request.to.equals(address(leader)))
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
        return other.get().map(leader -> forward(address(leader), request));
    }

    private static NodeAddress address(Member member) {
        return new NodeAddress(member.host(), member.port());
    }

    private CompletableFuture<byte[]> forward(NodeAddress leader, byte[] request) {
        var call = peers.call(leader, ForwardingService.NAME, request, FORWARD_MAX);
        var answer = ForwardedCall.of(call, failure -> meaning(leader, failure));
        var forwarded = new Forwarded(leader, answer);
        unanswered.add(forwarded);
        Unattended.whenDone(answer, (reply, failure) -> {
            unanswered.remove(forwarded);
            call.cancel(false);
        });
        expectLastWord(forwarded); // it may have changed since we looked
        return answer;
    }

    private static Throwable meaning(NodeAddress leader, Throwable failure) {
        return failure instanceof NotSentException || failure instanceof PeerRefusal
                ? new NotForwardedException(
                        "node " + leader + " did not accept the forwarded request: " + failure.getMessage(), failure)
                : failure;
    }

    @Override
    public CompletableFuture<Void> change() {
        return change.next();
    }

    /** A request on its way; each is equal to itself alone. */
    private static final class Forwarded {
        private final NodeAddress to;
        private final CompletableFuture<byte[]> answer;

        Forwarded(NodeAddress to, CompletableFuture<byte[]> answer) {
            this.to = to;
            this.answer = answer;
        }
    }
}
