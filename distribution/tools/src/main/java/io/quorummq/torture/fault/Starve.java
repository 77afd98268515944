/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.LocalNode;
import io.quorummq.torture.cluster.Need;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * All nodes together have a quarter of a processor, as in containers with a tight limit: everything is slow, and nobody is dead. Whoever
 * leads has to go on leading, or be followed by one that does.
 */
final class Starve implements Fault {
    private static final double PROCESSORS = 0.25;
    /** Fifty by each protocol. */
    private static final double MESSAGES_PER_SECOND = 150;

    private static final int ELECTIONS_MAX = 1;
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);
    /** A node that follows has begun to rehearse by then. */
    private static final Duration REHEARSAL_BEGINS = Duration.ofSeconds(3);

    private final Duration length;

    Starve(Duration length) {
        this.length = length;
    }

    @Override
    public String name() {
        return "starve";
    }

    @Override
    public String about() {
        return "all nodes share a quarter of a CPU for " + length.toSeconds()
                + " s; the leader may change at most once, and no client may wait more than " + WAIT_MAX.toSeconds()
                + " s";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.PROCESSORS);
    }

    @Override
    public void strike(Ground ground) throws Exception {
        awaitRehearsals(ground);
        var termBefore = term(ground);
        ground.broken();
        ground.cluster().limitProcessors(PROCESSORS);
        Duration wait;
        try {
            ground.sendAtMost(MESSAGES_PER_SECOND);
            ground.pause(length);
            wait = ground.longestWait();
        } finally {
            ground.cluster().unlimitProcessors();
            ground.sendAsUsual();
        }
        ground.awaitWhole();
        var elections = term(ground) - termBefore;
        ground.note("%d elections; the longest wait was %d ms".formatted(elections, wait.toMillis()));
        if (elections > ELECTIONS_MAX || wait.compareTo(WAIT_MAX) > 0) {
            ground.missed("%d elections, allowed: %d; a client waited for %d ms, allowed: %d"
                    .formatted(elections, ELECTIONS_MAX, wait.toMillis(), WAIT_MAX.toMillis()));
        }
        ground.awaitService();
    }

    /** What a node does once after its start takes seconds of a processor: of its own elsewhere, here of the one that all share. */
    private static void awaitRehearsals(Ground ground) throws Exception {
        ground.pause(REHEARSAL_BEGINS);
        for (var node : ground.cluster().nodes()) {
            Waits.until(ground, Waits.WHOLE_MAX, node.label() + " is still warming up", () -> !rehearses(node));
        }
    }

    /** What a killed process left of its rehearsal does not count: a node that leads at once lets it lie. */
    private static boolean rehearses(LocalNode node) throws IOException {
        var begun =
                ProcessHandle.of(node.pid()).flatMap(process -> process.info().startInstant());
        try {
            var changed = Files.getLastModifiedTime(node.data().resolve("rehearsal"));
            return begun.isPresent() && changed.toInstant().isAfter(begun.get());
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private static long term(Ground ground) throws Exception {
        var latest = new AtomicLong();
        for (var node : ground.cluster().nodes()) {
            Waits.until(ground, Waits.WHOLE_MAX, node.label() + " has not reported its term", () -> {
                try {
                    latest.accumulateAndGet((long) node.metric("quorummq_raft_term{"), Math::max);
                    return true;
                } catch (IOException busy) {
                    return false;
                }
            });
        }
        return latest.get();
    }
}
