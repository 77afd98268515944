/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.thread.Threads;
import io.quorummq.replication.identity.Member;
import io.quorummq.replication.leadership.ReplicaLag;
import io.quorummq.replication.peer.PeerRejectedException;
import io.quorummq.replication.peer.PeerService;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Serves a shard's committed log entries to a node that has no replica of it and is writing a backup. The client is
 * {@link RemoteCommittedLog}. A request begins with one byte for its type; types may be added but never changed.
 */
final class CommittedLogService implements PeerService {
    /** Takes no arguments. The response has one line with the endpoint of each voter, the best source first. */
    static final byte MEMBERS = 1;

    /** Takes the first and the last index. The response holds one or more consecutive entries from the first. */
    static final byte ENTRIES = 2;

    /** The size at which no further entry is added to a response. */
    private static final int RESPONSE_BYTES_FULL = 1 << 20;

    private static final long SILENCE_MILLIS_MAX = 5_000;

    private final String shard;
    private final UUID self;
    private final Supplier<Optional<RunningMember>> member;
    private final Executor reads;

    CommittedLogService(String shard, UUID self, Supplier<Optional<RunningMember>> member) {
        this.shard = shard;
        this.self = self;
        this.member = member;
        reads = Threads.onDemand("log-reads-" + shard, 1, Duration.ofSeconds(10));
    }

    static String nameFor(String shard) {
        return "log-" + shard;
    }

    @Override
    public String name() {
        return nameFor(shard);
    }

    @Override
    public CompletableFuture<byte[]> call(byte[] request) {
        var response = new CompletableFuture<byte[]>();
        reads.execute(() -> {
            try {
                response.complete(handle(ByteBuffer.wrap(request)));
            } catch (PeerRejectedException | IOException | RuntimeException | Error e) {
                response.completeExceptionally(e);
            }
        });
        return response;
    }

    private byte[] handle(ByteBuffer request) throws PeerRejectedException, IOException {
        var voter = member.get()
                .filter(running -> running.part() == RaftMember.Participation.MEMBER)
                .orElseThrow(() -> new PeerRejectedException("this node has no open replica of shard " + shard));
        if (request.remaining() == 1 && request.get(0) == MEMBERS) {
            return members(voter);
        }
        if (request.remaining() == 1 + 2 * Long.BYTES && request.get() == ENTRIES) {
            return entries(voter.entries(), request.getLong(), request.getLong());
        }
        throw new PeerRejectedException("the request for the Raft log of shard " + shard + " cannot be read");
    }

    /** Lists responsive followers first, to spare the leader. Only the leader knows which of them are responsive. */
    private byte[] members(RunningMember voter) {
        var responsive = voter.lags().stream()
                .filter(lag -> lag.silenceMillis() < SILENCE_MILLIS_MAX)
                .map(ReplicaLag::member)
                .collect(Collectors.toSet());
        return voter.membership().members().stream()
                .sorted(Comparator.comparing((Member one) -> !responsive.contains(one.id()))
                        .thenComparing(one -> !one.id().equals(self)))
                .map(Member::address)
                .collect(Collectors.joining("\n"))
                .getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] entries(RatisCommittedLog log, long first, long last)
            throws PeerRejectedException, IOException {
        var end = Math.min(last, log.lastCommittedIndex());
        if (first < 0 || first > end) {
            throw new PeerRejectedException("entry " + first + " is not committed on this node");
        }
        var entries = new ArrayList<CommittedEntry>();
        var bytes = 0;
        for (var index = first; index <= end && bytes < RESPONSE_BYTES_FULL; index++) {
            var entry = log.read(index);
            if (entry.isEmpty()) {
                throw new PeerRejectedException("entry " + index + " is no longer in the Raft log of this node");
            }
            entries.add(entry.get());
            bytes += entry.get().encodedBytes();
        }
        var response = ByteBuffer.allocate(bytes);
        entries.forEach(entry -> entry.encodeTo(response));
        return response.array();
    }
}
