/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.replication.identity.Member;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SetConfigurationRequest.Mode;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members of the Raft group according to this node's log. The leader changes the membership one member at a time.
 */
public final class Membership implements GroupMembership {
    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

    private final String shard;
    private final UUID self;
    private final RaftServer server;
    private final RaftServer.Division division;
    private final ClientId client;
    private final LongSupplier calls;
    private final AtomicInteger requestedChanges = new AtomicInteger();

    Membership(
            String shard,
            UUID self,
            RaftServer server,
            RaftServer.Division division,
            ClientId client,
            LongSupplier calls) {
        this.shard = shard;
        this.self = self;
        this.server = server;
        this.division = division;
        this.client = client;
        this.calls = calls;
    }

    @Override
    public List<Member> members() {
        return RaftPeerConverter.members(division.getRaftConf().getCurrentPeers());
    }

    @Override
    public boolean changing() {
        return !division.getRaftConf().getPreviousPeers().isEmpty();
    }

    /** Returns whether this node has requested a change that is waiting for the new member to catch up. */
    boolean awaitsNewMember() {
        return requestedChanges.get() > 0 && !changing();
    }

    /** Returns whether this node is a member. During a change, both the old and the new configuration count. */
    public boolean includesSelf() {
        return division.getRaftConf().getPeer(RaftPeerConverter.peerId(self)) != null;
    }

    boolean includes(RaftPeerId peer) {
        return division.getRaftConf().getCurrentPeers().stream()
                .anyMatch(member -> member.getId().equals(peer));
    }

    @Override
    public CompletableFuture<Void> change(List<Member> now, List<Member> next) {
        var refusal = validateChange(now, next);
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(new IOException("shard " + shard + ": " + refusal.get()));
        }
        LOG.info("Shard {}: changing the members from {} to {}", shard, now, next);
        var request = new SetConfigurationRequest(
                client,
                division.getId(),
                division.getGroup().getGroupId(),
                calls.getAsLong(),
                SetConfigurationRequest.Arguments.newBuilder()
                        .setMode(Mode.COMPARE_AND_SET)
                        .setServersInCurrentConf(RaftPeerConverter.peers(now))
                        .setServersInNewConf(RaftPeerConverter.peers(next))
                        .build());
        CompletableFuture<Void> changed;
        try {
            changed = GroupClient.offRatisThread(server.setConfigurationAsync(request))
                    .thenAccept(reply -> {
                        if (!reply.isSuccess()) {
                            throw new CompletionException(reply.getException());
                        }
                        LOG.info("Shard {}: the members are now {}", shard, next);
                    });
        } catch (IOException | RuntimeException e) {
            changed = CompletableFuture.failedFuture(e);
        }
        requestedChanges.incrementAndGet();
        BackgroundTasks.whenDone(changed, (done, failure) -> requestedChanges.decrementAndGet());
        return changed.exceptionally(failure -> {
            throw new CompletionException(failed(failure));
        });
    }

    private Optional<String> validateChange(List<Member> now, List<Member> next) {
        var ids = new HashSet<UUID>();
        var labels = new HashSet<String>();
        var addresses = new HashSet<String>();
        for (var member : next) {
            if (!ids.add(member.id()) || !labels.add(member.label()) || !addresses.add(member.address())) {
                return Optional.of("two members would have the same uuid, label or address: " + next);
            }
            for (var before : now) {
                if (before.id().equals(member.id()) && !before.equals(member)) {
                    return Optional.of("member " + before.id() + " is known as " + before.label() + " at "
                            + before.address() + "; label and address change only with a new uuid");
                }
            }
        }
        if (!ids.contains(self)) {
            return Optional.of("the leader cannot remove itself; transfer leadership first");
        }
        var added = next.stream().filter(member -> !now.contains(member)).count();
        var removed = now.stream().filter(member -> !next.contains(member)).count();
        if (added > 1 || removed > 1) {
            return Optional.of("at most one member can be added and one removed at a time, but the change adds " + added
                    + " and removes " + removed);
        }
        return Optional.empty();
    }

    private IOException failed(Throwable failure) {
        var cause = FutureFailure.cause(failure);
        var why = switch (cause.getClass().getSimpleName()) {
            case "ReconfigurationInProgressException" -> "another membership change is in progress";
            case "ReconfigurationTimeoutException" -> "the new member does not respond";
            case "SetConfigurationException" ->
                "the membership has changed in the meantime, or the request changes too many members";
            case "NotLeaderException" -> "this node is no longer the leader";
            default -> cause.toString();
        };
        return new IOException("shard " + shard + ": the members were not changed: " + why, cause);
    }
}
