/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/** A fault in which a client creates temporary queues and auto-created durable queues until it is rejected. */
final class QueueLeakFault implements Fault {
    /**
     * Durable queues take much longer to create. Each connection starts with one, so that both kinds reach the limit.
     */
    private static final int DURABLE_EVERY = 10;

    @Override
    public String name() {
        return "leak-queues";
    }

    @Override
    public String description() {
        return "a client creates temporary and auto-created queues until a limit stops it";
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
        var names = new ArrayList<String>();
        try (var admin = new QueueAdmin(context)) {
            new LeakCheck(context).run(leak(names), () -> {
                admin.deleteAll(names);
                names.clear();
            });
        }
    }

    private static ResourceLeak leak(List<String> durableQueues) {
        return new ResourceLeak("queues", "queues-max", connection -> {
            var session = connection.createSession();
            var created = new AtomicInteger();
            return () -> {
                if (created.getAndIncrement() % DURABLE_EVERY == 0) {
                    var name = "leak-queues-" + durableQueues.size();
                    durableQueues.add(name);
                    session.createProducer(session.createQueue(name)).close();
                } else {
                    session.createTemporaryQueue();
                }
                return true;
            };
        });
    }
}
