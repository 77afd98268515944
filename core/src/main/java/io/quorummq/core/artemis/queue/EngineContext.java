/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.deadletter.QueueRules;
import io.quorummq.core.artemis.lease.LeaseLimits;
import io.quorummq.core.artemis.part.EnginePart;
import io.quorummq.core.artemis.tenant.TenantEngine;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.thread.Alarm;
import io.quorummq.core.visibility.HiddenTotals;
import java.time.InstantSource;
import java.util.List;
import java.util.random.RandomGenerator;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;

/** What the queues of one engine share: clock, limits and parts. */
public final class EngineContext {
    private final InstantSource clock;
    private final RandomGenerator random;
    private final GateQueues queues = new GateQueues();
    private final LeaseLimits leaseLimits;
    private final MemoryBudget budget;
    private final FeatureLevel level;
    private List<EnginePart> parts = List.of();
    private volatile boolean serving;

    public EngineContext(
            LeaseLimits leaseLimits,
            MemoryBudget budget,
            InstantSource clock,
            RandomGenerator random,
            FeatureLevel level) {
        this.leaseLimits = leaseLimits;
        this.budget = budget;
        this.clock = clock;
        this.random = random;
        this.level = level;
    }

    /** The feature level of the cluster, which decides what may be stored. */
    public FeatureLevel level() {
        return level;
    }

    /** The memory that this engine may use. */
    public MemoryBudget budget() {
        return budget;
    }

    public long now() {
        return clock.millis();
    }

    public InstantSource clock() {
        return clock;
    }

    /** What the engine consists of, in the order in which each takes its turn. */
    public List<EnginePart> parts() {
        return parts;
    }

    /** To be set before the engine starts. */
    public void parts(List<EnginePart> made) {
        parts = made;
    }

    /** The part of this kind. */
    public <P extends EnginePart> P part(Class<P> kind) {
        for (var part : parts) {
            if (kind.isInstance(part)) {
                return kind.cast(part);
            }
        }
        throw new IllegalStateException("the engine has no part of type " + kind.getSimpleName());
    }

    RandomGenerator random() {
        return random;
    }

    public HiddenTotals totals() {
        return leaseLimits.hidden();
    }

    LeaseLimits leaseLimits(QueueRules of) {
        return leaseLimits.within(of.tenant()::leasesLeft);
    }

    /** Runs the task on the thread of this queue. */
    Alarm alarm(ActiveMQServer server, GateQueue queue, Runnable task) {
        return new Alarm(
                server.getScheduledPool(), clock, () -> queue.getExecutor().execute(task));
    }

    /** For a new queue at this address. */
    QueueRules rulesAt(SimpleString address) {
        return new QueueRules(part(TenantEngine.class).at(address));
    }

    /** Whether clients are let in, so that messages may leave their queues. */
    boolean isServing() {
        return serving;
    }

    public GateQueues queues() {
        return queues;
    }

    /** Lets the messages go whose time came while the engine was started. */
    public void serve() {
        serving = true;
        queues.all().forEach(queue -> queue.gate().ring());
    }
}
