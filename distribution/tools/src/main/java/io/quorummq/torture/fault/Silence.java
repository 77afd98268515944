/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.Need;
import java.time.Duration;
import java.util.Set;

/** Machines vanish without a word, as when a cable is pulled: first one with consumers on it, then the leader's. */
final class Silence implements Fault {
    /** Clients go on within ten seconds; this leaves room for a machine with much else to do, and none for a minute's silence. */
    private static final Duration SERVICE_MAX = Duration.ofSeconds(25);

    @Override
    public String name() {
        return "silence";
    }

    @Override
    public String about() {
        return "all packets of some consumers, and then of the leader, are silently dropped, until their"
                + " messages are redelivered to others and all clients have failed over";
    }

    @Override
    public Set<Need> needs() {
        return Set.of(Need.NETWORK);
    }

    @Override
    public void strike(Ground ground) throws Exception {
        var leader = Role.LEADER.draw(ground);
        ground.note(leader.label());
        var access = ground.cluster().access();
        new VanishingConsumers(access).of(leader);
        try (var stranded = new StrandedClients(access)) {
            ground.broken();
            leader.network().fallSilent();
            ground.awaitService(SERVICE_MAX);
            stranded.requireGoOn(SERVICE_MAX);
            var silent = ground.cluster().nodes().indexOf(leader);
            StrandedClients.requireConnections(access.beginningWith(silent), SERVICE_MAX);
        }
        ground.broken();
        leader.network().heal();
        ground.awaitWhole();
        ground.awaitService();
    }
}
