/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.disk;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a full disk from being a fault: as room goes, this node first refuses sends, then gives up its reserve and steps down,
 * then closes; as room comes back, it opens and takes sends again by itself.
 */
public final class DiskGuard {
    private final LongSupplier freeBytes;
    private final Levels levels;
    private final Reserve reserve;
    private final Actions actions;
    private final Logger log;
    private volatile State state = State.ROOMY;
    /** What was logged since the state last changed: a full disk is looked at ten times a second, and may stay full for days. */
    private final Set<String> told = new HashSet<>();

    /** How the room on the disk stands. */
    public enum State {
        /** There is enough. */
        ROOMY,
        /** Sends are refused; receives and deletes go on, and may make room. */
        LOW,
        /** The reserve is given up, so that a checkpoint and the purge behind it have room; another node should lead. */
        SHORT,
        /** This node takes no part. */
        CLOSED
    }

    /**
     * Where the room on the disk becomes another matter.
     *
     * @param lowBytes below this sends are refused
     * @param criticalBytes below this the reserve goes; below it again, the node closes
     * @param reserveBytes the size of the reserve
     */
    public record Levels(long lowBytes, long criticalBytes, long reserveBytes) {
        /** One gigabyte, a quarter of it, an eighth of it. */
        public static final Levels DEFAULT = new Levels(1L << 30, 1L << 28, 1L << 27);

        public Levels {
            if (criticalBytes < 1 || lowBytes <= criticalBytes || reserveBytes < 0) {
                throw new IllegalArgumentException("disk levels low " + lowBytes + ", critical " + criticalBytes
                        + ", reserve " + reserveBytes + ": low must be above critical, critical above 0");
            }
        }

        /** Room has come back only when there is clearly more, so that the state does not flap. */
        long roomyBytes() {
            return lowBytes + lowBytes / 8;
        }
    }

    /** Space put aside. */
    public interface Reserve {
        /** Takes the space, if it was given up; fails where there is none. */
        void take() throws IOException;

        /** Gives it to whoever writes next. */
        void giveUp() throws IOException;
    }

    /** What this node does about it. Called on the thread that ticks; may fail, and is tried again at the next tick. */
    public interface Actions {
        void refuseSends(String reason) throws Exception;

        void allowSends() throws Exception;

        /** Begins a checkpoint, so that the log shrinks, and lets another node lead if one can. */
        void makeRoom() throws Exception;

        void close(String reason) throws Exception;

        void open() throws Exception;
    }

    /** @param freeBytes what this process may still write on the disk of the data */
    public DiskGuard(LongSupplier freeBytes, Levels levels, Reserve reserve, Actions actions) {
        this(freeBytes, levels, reserve, actions, LoggerFactory.getLogger(DiskGuard.class));
    }

    DiskGuard(LongSupplier freeBytes, Levels levels, Reserve reserve, Actions actions, Logger log) {
        this.freeBytes = freeBytes;
        this.levels = levels;
        this.reserve = reserve;
        this.actions = actions;
        this.log = log;
    }

    public State state() {
        return state;
    }

    /** Looks once; to be called every second or so, on one thread. */
    public void tick() {
        State before;
        do {
            before = state;
            var free = freeBytes.getAsLong();
            try {
                state = next(free);
            } catch (Exception e) {
                if (told.add("failure")) {
                    log.warn("Failed to react to the free disk space of {} MB; will retry", megabytes(free), e);
                }
            }
            if (state != before) {
                told.clear();
            }
        } while (state != before);
    }

    /** A write found no room before this noticed: the node closes at once, on the thread that ticks. */
    public void full() {
        if (state == State.CLOSED) {
            return;
        }
        try {
            reserve.giveUp();
            state = close(freeBytes.getAsLong());
        } catch (Exception e) {
            log.error("The disk is full, and this node could not be closed", e);
        }
    }

    private State next(long free) throws Exception {
        return switch (state) {
            case ROOMY -> free < levels.lowBytes() ? low(free) : roomy();
            case LOW ->
                free < levels.criticalBytes() ? shortOf(free) : free >= levels.roomyBytes() ? relax() : State.LOW;
            case SHORT -> free < levels.criticalBytes() ? close(free) : roomWithReserve(free) ? relax() : State.SHORT;
            case CLOSED -> roomWithReserve(free) ? reopen(free) : State.CLOSED;
        };
    }

    private boolean roomWithReserve(long free) {
        return free >= levels.roomyBytes() + levels.reserveBytes();
    }

    /** The reserve is taken at the first look as well, not only when room has come back. */
    private State roomy() {
        takeReserve();
        return State.ROOMY;
    }

    private void takeReserve() {
        try {
            reserve.take();
        } catch (IOException e) {
            if (told.add("reserve")) {
                log.warn("Failed to allocate the disk space reserve: {}", e.getMessage());
            }
        }
    }

    private State low(long free) throws Exception {
        var reason = "only " + megabytes(free) + " MB are free on the disk, less than " + megabytes(levels.lowBytes());
        if (told.add("low")) {
            log.warn("Low disk space: {}. Sends are rejected until space is freed", reason);
        }
        actions.refuseSends(reason);
        return State.LOW;
    }

    private State shortOf(long free) throws Exception {
        if (told.add("short")) {
            log.error(
                    "Only {} MB are free on the disk; releasing the reserve of {} MB and shortening" + " the Raft log",
                    megabytes(free),
                    megabytes(levels.reserveBytes()));
        }
        reserve.giveUp();
        actions.makeRoom();
        return State.SHORT;
    }

    private State close(long free) throws Exception {
        var reason = "only " + megabytes(free) + " MB are free on the disk";
        if (told.add("close")) {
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

    private State relax() throws Exception {
        actions.allowSends();
        log.info("There is enough free disk space again; sends are accepted");
        takeReserve();
        return State.ROOMY;
    }

    private static long megabytes(long bytes) {
        return bytes >> 20;
    }
}
