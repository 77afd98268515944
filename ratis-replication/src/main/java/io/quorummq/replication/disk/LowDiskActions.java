/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.disk;

import io.quorummq.replication.consensus.GroupMember;
import io.quorummq.replication.consensus.RaftMember;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out a node's reactions to a disk that is filling up: it transfers leadership and stops participating in
 * the cluster, and returns later.
 */
public final class LowDiskActions implements DiskGuard.Actions {
    private static final Logger LOG = LoggerFactory.getLogger(LowDiskActions.class);
    private static final Duration HAND_OVER_MAX = Duration.ofSeconds(20);

    private final GroupMember member;
    private final Consumer<Optional<String>> sendsRefused;

    /**
     * Creates the actions.
     *
     * @param sendsRefused receives the reason why sends are rejected from now on, or an empty value when they are
     *     accepted again
     */
    public LowDiskActions(GroupMember member, Consumer<Optional<String>> sendsRefused) {
        this.member = member;
        this.sendsRefused = sendsRefused;
    }

    @Override
    public void rejectSends(String reason) {
        sendsRefused.accept(Optional.of(reason));
    }

    @Override
    public void allowSends() {
        sendsRefused.accept(Optional.empty());
    }

    @Override
    public boolean isNeeded() {
        return member.isNeeded();
    }

    @Override
    public boolean isIncomplete() {
        return member.isIncomplete();
    }

    @Override
    public long logBytes() {
        return member.figures().logBytes();
    }

    @Override
    public void refresh() throws IOException, InterruptedException {
        member.refreshToFreeSpace();
    }

    @Override
    public void close(String reason) throws IOException, InterruptedException {
        if (member.isOpen()) {
            resign();
        }
        if (member.isOpen() || member.isReceivingSnapshot()) {
            member.close();
        }
    }

    /**
     * Reopens the member. Does nothing if it is already open, was removed in the meantime, or will open by itself after
     * a snapshot transfer.
     */
    @Override
    public void open() throws IOException {
        if (member.part() == RaftMember.Participation.CLOSED && !member.isReceivingSnapshot()) {
            member.open(RaftMember.StartupMode.RESTART);
        }
    }

    /** Steps down as leader, except in a single-node cluster, where this node would only be elected again. */
    private void resign() throws InterruptedException {
        if (member.membership().members().size() < 2 || !member.isServing()) {
            return;
        }
        try {
            member.resign().get(HAND_OVER_MAX.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "Failed to transfer leadership cleanly while the disk is nearly full;"
                            + " free disk space on this node",
                    e);
        }
    }
}
