/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.identity.Member;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The members of a Raft group according to one replica's log. */
public interface GroupMembership {
    /**
     * Returns the voting members, sorted by label. While a change is in progress, returns the members of the new
     * configuration.
     */
    List<Member> members();

    /**
     * Returns whether a membership change is in progress, during which every decision needs a majority of both the old
     * and the new members.
     */
    boolean changing();

    /**
     * Changes the members to {@code next}, provided that they are still {@code now}. Must be called on the leader. At
     * most one member may be added and one removed. A replacement does both, with a new UUID under the old label, and
     * the removed member does not have to be reachable. A new member must already be running as a joining node, and is
     * added once it has caught up.
     *
     * <p>The future completes when majorities of both the old and the new members have the change on disk. Otherwise it
     * fails with an {@link IOException} that gives the reason. If leadership was lost in the meantime, the change may
     * still take effect.
     */
    CompletableFuture<Void> change(List<Member> now, List<Member> next);
}
