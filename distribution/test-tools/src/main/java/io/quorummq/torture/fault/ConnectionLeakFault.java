/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import java.util.List;
import java.util.Set;

/**
 * A fault in which a client leaks unauthenticated connections, and then authenticated connections, sessions and
 * consumers.
 */
final class ConnectionLeakFault implements Fault {
    private static final String QUEUE = "leak-connections";

    private static final ResourceLeak CONNECTIONS =
            new ResourceLeak("connections", "connections-max", connection -> () -> false);

    private static final ResourceLeak SESSIONS = new ResourceLeak("sessions", "sessions-max", connection -> () -> {
        connection.createSession();
        return true;
    });

    private static final ResourceLeak CONSUMERS = new ResourceLeak("consumers", "links-max", connection -> {
        var session = connection.createSession();
        var queue = session.createQueue(QUEUE);
        return () -> {
            session.createConsumer(queue);
            return true;
        };
    });

    @Override
    public String name() {
        return "leak-connections";
    }

    @Override
    public String description() {
        return "a client opens connections with and without a login, sessions and consumers until a limit stops it";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of();
    }

    @Override
    public boolean targetsAnyShard() {
        return false;
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var check = new LeakCheck(context);
        context.markDisruption();
        LeaderClients.run(context, (leader, isAfterFailover) -> {
            for (var node : List.of(leader, FaultTargetRole.FOLLOWER.pickNode(context))) {
                try (var sockets = new UnauthenticatedSockets(node)) {
                    context.note(sockets.openUntilLimited());
                    check.requireService();
                }
            }
        });
        check.run(CONNECTIONS);
        check.run(SESSIONS);
        check.run(CONSUMERS);
        try (var admin = new QueueAdmin(context)) {
            admin.deleteAll(List.of(QUEUE));
        }
    }
}
