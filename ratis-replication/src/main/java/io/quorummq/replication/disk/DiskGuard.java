/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.disk;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents a full disk from causing a node failure. As free space shrinks, the node first rejects sends, then releases
 * its reserved space and steps down, and finally closes. When space becomes available again, it reopens and accepts
 * sends automatically.
 */
public final class DiskGuard {
    private final LongSupplier freeBytes;
    private final DiskThresholds levels;
    private final Reserve reserve;
    private final Actions actions;
    private final Logger log;
    private volatile State state = State.ROOMY;
    /**
     * The messages logged since the last state change. They are not repeated, because a full disk is checked ten times
     * a second and may stay full for days.
     */
    private final Set<String> logged = new HashSet<>();

    /** The state of the free disk space. */
    public enum State {
        /** There is enough free space. */
        ROOMY,
        /** Sends are rejected. Receives and deletes continue and may free space. */
        LOW,
        /**
         * The reserve has been released, so that there is space for a checkpoint and the log purge that follows it.
         * Another node should become the leader.
         */
        SHORT,
        /** This node does not participate in the cluster. */
        CLOSED
    }

    /**
     * The free-space thresholds at which the state changes.
     *
     * @param lowBytes below this, sends are rejected
     * @param criticalBytes below this, the reserve is released; if free space falls below it again, the node closes
     * @param reserveBytes the size of the reserve
     */
    public record DiskThresholds(long lowBytes, long criticalBytes, long reserveBytes) {
        /** The defaults: low at 1 GiB, critical at 256 MiB, and a reserve of 128 MiB. */
        public static final DiskThresholds DEFAULT = new DiskThresholds(1L << 30, 1L << 28, 1L << 27);

        public DiskThresholds {
            if (criticalBytes < 1 || lowBytes <= criticalBytes || reserveBytes < 0) {
                throw new IllegalArgumentException("invalid free disk space thresholds in bytes: low " + lowBytes
                        + ", critical " + criticalBytes + ", reserve " + reserveBytes
                        + ": low must be above critical, critical above 0, and the reserve must not be negative");
            }
        }

        /**
         * Returns the free space at which the disk counts as recovered. It is well above the low threshold, so that the
         * state does not flap.
         */
        long recoveredBytes() {
            return lowBytes + lowBytes / 8;
        }
    }

    /** Disk space that is set aside for emergencies. */
    public interface Reserve {
        /** Allocates the reserve if it is not allocated. Fails if there is not enough space. */
        void allocate() throws IOException;

        /** Releases the reserved space for other writes. */
        void release() throws IOException;
    }

    /**
     * The node's reactions to state changes. They are called on the polling thread, and an action that fails is retried
     * at the next poll.
     */
    public interface Actions {
        void rejectSends(String reason) throws Exception;

        void allowSends() throws Exception;

        /** Starts a checkpoint so that the log can shrink, and transfers leadership if another node can take over. */
        void reclaimSpace() throws Exception;

        void close(String reason) throws Exception;

        void open() throws Exception;
    }

    /**
     * Creates a guard.
     *
     * @param freeBytes supplies the space that this process can still use on the data disk
     */
    public DiskGuard(LongSupplier freeBytes, DiskThresholds levels, Reserve reserve, Actions actions) {
        this(freeBytes, levels, reserve, actions, LoggerFactory.getLogger(DiskGuard.class));
    }

    DiskGuard(LongSupplier freeBytes, DiskThresholds levels, Reserve reserve, Actions actions, Logger log) {
        this.freeBytes = freeBytes;
        this.levels = levels;
        this.reserve = reserve;
        this.actions = actions;
        this.log = log;
    }

    public State state() {
        return state;
    }

    /** Checks the free space once. Must be called about once a second, always from the same thread. */
    public void tick() {
        State before;
        do {
            before = state;
            var free = freeBytes.getAsLong();
            try {
                state = next(free);
            } catch (Exception e) {
                if (logged.add("failure")) {
                    log.warn(
                            "Failed to apply or lift the low disk space protections at {} MB of free space; will retry",
                            megabytes(free),
                            e);
                }
            }
            if (state != before) {
                logged.clear();
            }
        } while (state != before);
    }

    /**
     * Closes the node immediately because a write ran out of space before the periodic check noticed. Must be called on
     * the polling thread.
     */
    public void full() {
        if (state == State.CLOSED) {
            return;
        }
        try {
            reserve.release();
            state = close(freeBytes.getAsLong());
        } catch (Exception e) {
            log.error(
                    "The disk is full, and this node could not be closed to suspend its participation in the cluster; free some disk space",
                    e);
        }
    }

    private State next(long free) throws Exception {
        return switch (state) {
            case ROOMY -> free < levels.lowBytes() ? enterLow(free) : stayHealthy();
            case LOW ->
                free < levels.criticalBytes()
                        ? enterCritical(free)
                        : free >= levels.recoveredBytes() ? resumeSends() : State.LOW;
            case SHORT ->
                free < levels.criticalBytes() ? close(free) : hasSpaceForReserve(free) ? resumeSends() : State.SHORT;
            case CLOSED -> hasSpaceForReserve(free) ? reopen(free) : State.CLOSED;
        };
    }

    private boolean hasSpaceForReserve(long free) {
        return free >= levels.recoveredBytes() + levels.reserveBytes();
    }

    /** Allocates the reserve if needed. This also covers the first check, and not only a recovery from low space. */
    private State stayHealthy() {
        takeReserve();
        return State.ROOMY;
    }

    private void takeReserve() {
        try {
            reserve.allocate();
        } catch (IOException e) {
            if (logged.add("reserve")) {
                log.warn(
                        "Failed to allocate the disk space reserve, a file that is deleted to free space when the disk fills up; will retry: {}",
                        e.getMessage());
            }
        }
    }

    private State enterLow(long free) throws Exception {
        var reason = "only " + megabytes(free) + " MB are free on the disk, less than " + megabytes(levels.lowBytes());
        if (logged.add("low")) {
            log.warn("Low disk space: {}. Sends are rejected until space is freed", reason);
        }
        actions.rejectSends(reason);
        return State.LOW;
    }

    private State enterCritical(long free) throws Exception {
        if (logged.add("short")) {
            log.error(
                    "Only {} MB are free on the disk; releasing the reserve of {} MB and shortening" + " the Raft log",
                    megabytes(free),
                    megabytes(levels.reserveBytes()));
        }
        reserve.release();
        actions.reclaimSpace();
        return State.SHORT;
    }

    private State close(long free) throws Exception {
        var reason = "only " + megabytes(free) + " MB are free on the disk";
        if (logged.add("close")) {
            log.error("Disk full: {}. This node stops participating in the cluster until space is freed", reason);
        }
        actions.close(reason);
        return State.CLOSED;
    }

    private State reopen(long free) throws Exception {
        actions.open();
        log.info("{} MB are free on the disk again; this node is rejoining the cluster", megabytes(free));
        return State.SHORT;
    }

    private State resumeSends() throws Exception {
        actions.allowSends();
        log.info("There is enough free disk space again; sends are accepted");
        takeReserve();
        return State.ROOMY;
    }

    private static long megabytes(long bytes) {
        return bytes >> 20;
    }
}
