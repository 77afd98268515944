/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.identity.Member;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Tells a leader that the network has cut it off from the majority, so that it releases its clients. Ratis would wait
 * for up to twice the longest election timeout, which may have been raised for a busy machine. Not thread-safe.
 */
final class IsolationCheck {
    private final UUID self;
    private final Duration silenceMin;
    private final Function<Member, CompletableFuture<Boolean>> isCutOffFrom;
    private List<CompletableFuture<Boolean>> probes = List.of();

    IsolationCheck(UUID self, Duration silenceMin, Function<Member, CompletableFuture<Boolean>> isCutOffFrom) {
        this.self = self;
        this.silenceMin = silenceMin;
        this.isCutOffFrom = isCutOffFrom;
    }

    /**
     * Returns whether too few members can be reached for a majority. Must be called several times a second. Never blocks.
     *
     * @param silence the time since a majority responded, or zero if this node is not the leader
     */
    boolean isIsolated(Duration silence, List<Member> members) {
        if (silence.compareTo(silenceMin) < 0) {
            probes = List.of();
            return false;
        }
        if (!probes.stream().allMatch(CompletableFuture::isDone)) {
            return false;
        }
        var cutOff = probes.stream().filter(CompletableFuture::join).count();
        var isIsolated = cutOff > 0 && 2 * cutOff >= members.size();
        probes = isIsolated
                ? List.of()
                : members.stream()
                        .filter(member -> !member.id().equals(self))
                        .map(isCutOffFrom)
                        .toList();
        return isIsolated;
    }
}
