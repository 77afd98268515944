/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.routing;

import io.quorummq.replication.leadership.ReplicaLag;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Finds, on the leader, the members that have vanished without closing the connections that they relayed. Their clients'
 * prefetched messages and transactions would otherwise stay blocked until each connection times out. Not thread-safe.
 */
final class SilentMemberCheck {
    private final Consumer<String> onVanished;
    private Set<String> silentBefore = Set.of();

    /**
     * Creates the check.
     *
     * @param onVanished receives the label of a vanished member, again with every check
     */
    SilentMemberCheck(Consumer<String> onVanished) {
        this.onVanished = onVanished;
    }

    /**
     * Must be called about once per second. A member counts only if it was also silent in the previous call, because all
     * members seem silent right after a pause of this process.
     */
    void check(List<ReplicaLag> followers, Duration silenceMax) {
        // While a member is being replaced, two members have the same label.
        var silent = followers.stream()
                .collect(Collectors.toMap(ReplicaLag::label, ReplicaLag::silenceMillis, Math::min))
                .entrySet()
                .stream()
                .filter(member -> member.getValue() >= silenceMax.toMillis())
                .map(member -> member.getKey())
                .collect(Collectors.toSet());
        silent.stream().filter(silentBefore::contains).forEach(onVanished);
        silentBefore = silent;
    }
}
