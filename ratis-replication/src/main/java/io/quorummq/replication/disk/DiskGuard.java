/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.disk;

import io.quorummq.core.thread.Poller;
import io.quorummq.replication.snapshot.DiskSpace;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a node before its disk is completely full, and brings it back. Only an open node can consume messages or purge its log, so
 * a closed one does not wait for space: it reopens on its reserve if that helps, and otherwise replaces its files with the newer
 * ones of the nodes that went on without it. An opening never gets all of the reserve, and the reserve grows again with the space
 * that the node frees, so a burst of writes cannot take the room for the next opening.
 */
public final class DiskGuard {
    private static final Duration REOPEN_PAUSE_MIN = Duration.ofSeconds(1);
    private static final Duration REOPEN_PAUSE_MAX = Duration.ofMinutes(1);
    private static final Duration REFRESH_PAUSE = Duration.ofSeconds(15);

    private final DiskSpace space;
    private final Reserve reserve;
    private final Actions actions;
    private final LongSupplier nanoTicker;
    private final Logger log;
    private volatile State state = State.ROOMY;

    /** The node closes below this. It falls and rises with the reserve. */
    private long floorBytes;

    /** Whether some replicas may be open although the state is {@code CLOSED}, because another one failed to open. */
    private boolean isOpening;

    private Duration reopenPause = REOPEN_PAUSE_MIN;
    private long reopenAt;
    private long refreshAt;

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
        /** This node does not participate in the cluster. */
        CLOSED
    }

    /** Disk space that is set aside for a closed node. */
    public interface Reserve {
        long bytes();

        /** Allocates or releases space. If there is not enough, it fails and keeps what it has got. */
        void resize(long bytes) throws IOException;
    }

    /**
     * The node's reactions to state changes. They are called on the polling thread, and an action that fails is retried
     * at the next poll.
     */
    public interface Actions {
        void rejectSends(String reason) throws Exception;

        void allowSends() throws Exception;

        void close(String reason) throws Exception;

        void open() throws Exception;

        /** Returns whether a shard of the closed node has no majority of open replicas with room. */
        boolean isNeeded() throws Exception;

        /** Returns whether a refresh has failed after deleting files. An open node could not purge its log until it has caught up. */
        boolean isIncomplete();

        /** Returns the size of the Raft logs, which an open node would purge. */
        long logBytes();

        /** Replaces the files of the closed node with those of another, if that leaves enough free space. */
        void refresh() throws Exception;

        /** Deletes the oldest of the node's own log files on this disk, and returns whether there was one. */
        default boolean deleteOldestLog() {
            return false;
        }
    }

    public DiskGuard(DiskSpace space, Reserve reserve, Actions actions, LongSupplier nanoTicker) {
        this(space, reserve, actions, nanoTicker, LoggerFactory.getLogger(DiskGuard.class));
    }

    DiskGuard(DiskSpace space, Reserve reserve, Actions actions, LongSupplier nanoTicker, Logger log) {
        this.space = space;
        this.reserve = reserve;
        this.actions = actions;
        this.nanoTicker = nanoTicker;
        this.log = log;
        floorBytes = space.closeBelowBytes();
    }

    public State state() {
        return state;
    }

    /** Makes room for a process that starts on a nearly full disk, or waits for it. Must precede the opening of its replicas. */
    public void beforeStart(Poller.Sleeper sleeper) throws IOException, InterruptedException {
        deleteLogsIfExhausted();
        for (drawOnReserve(); free() < space.startMinFreeBytes(); drawOnReserve()) {
            if (logged.add("start")) {
                log.error(
                        "Disk full, and the reserve is used up. The start continues as soon as {} KB are free",
                        space.startMinFreeBytes() >> 10);
            }
            sleeper.sleep(REOPEN_PAUSE_MIN);
        }
    }

    /** Checks the free space once. Must be called about once a second, always from the same thread. */
    public void tick() {
        State before;
        do {
            before = state;
            var free = free();
            try {
                enter(next(free));
            } catch (Exception e) {
                if (logged.add("failure")) {
                    log.warn(
                            "Failed to apply or lift the low disk space protections at {} MB of free space; will retry",
                            megabytes(free),
                            e);
                }
            }
        } while (state != before);
    }

    /**
     * Closes the node immediately because a write ran out of space before the periodic check noticed. Must be called on
     * the polling thread.
     */
    public void full() {
        if (state == State.CLOSED && !isOpening) {
            return;
        }
        try {
            enter(close(free()));
        } catch (Exception e) {
            log.error(
                    "The disk is full, and this node could not be closed to suspend its participation in the cluster; free some disk space",
                    e);
        }
    }

    private void enter(State next) {
        if (state != next) {
            state = next;
            logged.clear();
        }
    }

    private State next(long free) throws Exception {
        if (state == State.CLOSED) {
            return recover(free);
        }
        refillReserve();
        if (state == State.ROOMY) {
            return free < space.producersMinFreeBytes() ? enterLow(free) : State.ROOMY;
        }
        if (free < floorBytes) {
            return close(free);
        }
        // The margin keeps the state from flapping.
        return free() >= space.producersMinFreeBytes() + space.minFreeBytes() / 8 ? resumeSends() : State.LOW;
    }

    private void refillReserve() {
        var room = room();
        floorBytes = Math.max(floorBytes, floorFor(room));
        var wanted = space.reserveBytes(room);
        var reserved = reserve.bytes();
        try {
            if (room >= space.reserveAboveBytes()) {
                reserve.resize(wanted);
                reopenPause = REOPEN_PAUSE_MIN;
            } else if (wanted > reserved + reserved / 8) { // The margin spares an fsync at every check.
                reserve.resize(wanted);
            }
        } catch (IOException e) {
            if (logged.add("reserve")) {
                log.warn(
                        "Failed to allocate the disk space reserve, a file that gives the node room when the disk fills up; will retry: {}",
                        e.getMessage());
            }
        }
    }

    private State enterLow(long free) throws Exception {
        if (logged.add("low")) {
            log.warn("Low disk space: {}. Sends are rejected until space is freed", shortage(free));
        }
        actions.rejectSends(shortage(free));
        return State.LOW;
    }

    private String shortage(long free) {
        return "only " + megabytes(free) + " MB are free on the disk, less than "
                + megabytes(space.producersMinFreeBytes());
    }

    private State close(long free) throws Exception {
        var reason = "only " + megabytes(free) + " MB are free on the disk";
        if (logged.add("close")) {
            log.error("Disk full: {}. This node stops participating in the cluster until it has made room", reason);
        }
        if (free < floorBytes / 2) {
            drawOnReserve(); // Stepping down needs room too.
        }
        actions.close(reason);
        isOpening = false;
        reopenAt = after(reopenPause);
        refreshAt = reopenAt;
        return State.CLOSED;
    }

    private State recover(long free) throws Exception {
        var isWhole = !actions.isIncomplete();
        // An incomplete replica may have moved to another node, which only an open node learns.
        if (free >= (isWhole ? space.transferMinFreeBytes() : 2 * space.minFreeBytes())) {
            return reopen(free);
        }
        if (nanoTicker.getAsLong() - reopenAt < 0) {
            return State.CLOSED;
        }
        reopenAt = after(REOPEN_PAUSE_MIN);
        deleteLogsIfExhausted();
        var room = room();
        if (room < space.reopenMinFreeBytes()) {
            if (logged.add("exhausted")) {
                log.error(
                        "Disk full, and the reserve is used up. This node can reopen by itself as soon as {} KB are free",
                        space.reopenMinFreeBytes() >> 10);
            }
        } else if ((isWhole && room + actions.logBytes() >= space.reserveAboveBytes()) || actions.isNeeded()) {
            // Any other node would only spend its room on the backlog that the others have accepted since.
            reopenPause = Collections.min(List.of(reopenPause.multipliedBy(4), REOPEN_PAUSE_MAX));
            reopenAt = after(reopenPause);
            drawOnReserve();
            return reopen(free());
        }
        if (nanoTicker.getAsLong() - refreshAt >= 0) {
            try {
                drawOnReserve();
                actions.refresh();
            } finally {
                refreshAt = after(REFRESH_PAUSE);
            }
        }
        return State.CLOSED;
    }

    /** The node's own logs grow while it is closed too, and must not keep it closed. */
    private void deleteLogsIfExhausted() {
        var hasMore = true;
        while (hasMore && room() < 2 * space.reopenMinFreeBytes()) {
            hasMore = actions.deleteOldestLog();
        }
    }

    private void drawOnReserve() throws IOException {
        var room = room();
        floorBytes = floorFor(room);
        reserve.resize(Math.min(reserve.bytes(), space.reserveBytes(room)));
    }

    private long floorFor(long room) {
        return Math.max(1, Math.min(space.closeBelowBytes(), room / 4));
    }

    private State reopen(long free) throws Exception {
        isOpening = true;
        actions.open();
        actions.rejectSends(shortage(free));
        log.info(
                "{} MB are free on the disk; this node is rejoining the cluster, and closes again below {} MB",
                megabytes(free),
                megabytes(floorBytes));
        return State.LOW;
    }

    private State resumeSends() throws Exception {
        actions.allowSends();
        log.info("There is enough free disk space again; sends are accepted");
        return State.ROOMY;
    }

    private long free() {
        return space.freeBytes().getAsLong();
    }

    /** Returns the space that would be free without the reserve. */
    private long room() {
        return free() + reserve.bytes();
    }

    private long after(Duration pause) {
        return nanoTicker.getAsLong() + pause.toNanos();
    }

    private static long megabytes(long bytes) {
        return bytes >> 20;
    }
}
