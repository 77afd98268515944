/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalNode;
import java.time.Duration;
import java.util.Set;

/**
 * A fault that pauses the followers while clients retry requests that the leader cannot complete without them. The
 * leader is then killed, which loses everything that only it knew. Every response that a client received in the
 * meantime must remain true.
 */
final class FrozenFollowersFault implements Fault {
    private static final Duration BUSY_MAX = Duration.ofSeconds(30);
    /** The leader steps down shortly after this time. */
    private static final Duration FROZEN_MAX = Duration.ofSeconds(3);

    private static final int REPETITIONS = 3;

    private final String name;
    private final String about;
    private final TemporaryClientsFactory clients;

    private FrozenFollowersFault(String name, String about, TemporaryClientsFactory clients) {
        this.name = name;
        this.about = about;
        this.clients = clients;
    }

    static Fault repeat() {
        return new FrozenFollowersFault(
                "repeat",
                "clients retry sends with duplicate detection IDs while the followers are paused, and"
                        + " then the leader is killed",
                FaultContext::repeatSends);
    }

    static Fault twoPhase() {
        return new FrozenFollowersFault(
                "two-phase",
                "clients run and retry two-phase commits while the followers are paused, and then the"
                        + " leader is killed",
                FaultContext::commitInTwoPhases);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String description() {
        return about;
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of();
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        // A retry through a paused follower would never reach the leader.
        try (var guests = clients.join(context, FaultTargetRole.LEADER.pickNode(context))) {
            FaultWaits.until(context, BUSY_MAX, "some clients have not received a response", guests::areServed);
            var leader = FaultTargetRole.LEADER.pickNode(context);
            var followers = context.replicasExcept(leader);
            context.markDisruption();
            for (var follower : followers) {
                follower.pause();
            }
            var before = guests.repetitions();
            FaultWaits.holdsWithin(context, FROZEN_MAX, () -> guests.repetitions() - before >= REPETITIONS);
            context.note(leader.label() + " is killed after " + (guests.repetitions() - before) + " retries");
            leader.kill();
            for (var follower : followers) {
                follower.resume();
            }
            context.awaitService();
            leader.start();
            context.awaitHealthy();
            context.awaitService();
        }
    }

    private interface TemporaryClientsFactory {
        TemporaryClients join(FaultContext context, LocalNode through) throws Exception;
    }
}
