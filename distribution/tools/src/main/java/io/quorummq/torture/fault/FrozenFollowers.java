/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.Need;
import java.time.Duration;
import java.util.Set;

/**
 * A fault that pauses the followers while clients retry requests that the leader cannot complete without them. The
 * leader is then killed, which loses everything that only it knew. Every response that a client received in the
 * meantime must remain true.
 */
final class FrozenFollowers implements Fault {
    private static final Duration BUSY_MAX = Duration.ofSeconds(30);
    /** The leader steps down shortly after this time. */
    private static final Duration FROZEN_MAX = Duration.ofSeconds(3);

    private static final int REPETITIONS = 3;

    private final String name;
    private final String about;
    private final Clients clients;

    private FrozenFollowers(String name, String about, Clients clients) {
        this.name = name;
        this.about = about;
        this.clients = clients;
    }

    static Fault repeat() {
        return new FrozenFollowers(
                "repeat",
                "clients retry sends with duplicate detection IDs while the followers are paused, and"
                        + " then the leader is killed",
                Ground::repeatSends);
    }

    static Fault twoPhase() {
        return new FrozenFollowers(
                "two-phase",
                "clients run and retry two-phase commits while the followers are paused, and then the"
                        + " leader is killed",
                Ground::commitInTwoPhases);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String about() {
        return about;
    }

    @Override
    public Set<Need> needs() {
        return Set.of();
    }

    @Override
    public void strike(Ground ground) throws Exception {
        try (var guests = clients.join(ground)) {
            Waits.until(ground, BUSY_MAX, "some clients have not received a response", guests::areServed);
            var leader = Role.LEADER.draw(ground);
            var followers = ground.cluster().nodes().stream()
                    .filter(node -> node != leader)
                    .toList();
            ground.broken();
            for (var follower : followers) {
                follower.pause();
            }
            var before = guests.repetitions();
            Waits.holdsWithin(ground, FROZEN_MAX, () -> guests.repetitions() - before >= REPETITIONS);
            ground.note(leader.label() + " is killed after " + (guests.repetitions() - before) + " retries");
            leader.kill();
            for (var follower : followers) {
                follower.resume();
            }
            ground.awaitService();
            leader.start();
            ground.awaitWhole();
            ground.awaitService();
        }
    }

    private interface Clients {
        Guests join(Ground ground) throws Exception;
    }
}
