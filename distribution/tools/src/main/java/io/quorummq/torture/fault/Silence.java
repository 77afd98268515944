/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.torture.cluster.Need;
import java.time.Duration;
import java.util.Set;

/**
 * A fault in which machines silently become unreachable, as when a cable is pulled: first one that runs consumers, then
 * that of the leader.
 */
final class Silence implements Fault {
    /**
     * Clients fail over within ten seconds. This limit allows for a busy machine but still catches a one-minute outage.
     */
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
