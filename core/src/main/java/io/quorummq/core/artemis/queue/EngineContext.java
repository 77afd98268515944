/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.OutboxName;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.artemis.queue.balance.Drops;
import io.quorummq.core.artemis.queue.deadletter.QueueRules;
import io.quorummq.core.artemis.queue.lease.LeaseLimits;
import io.quorummq.core.artemis.queue.trace.TraceEngine;
import io.quorummq.core.artemis.tenant.TenantEngine;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.DeadlineTimer;
import io.quorummq.core.visibility.HiddenMessageTotals;
import java.time.InstantSource;
import java.util.List;
import java.util.random.RandomGenerator;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;

/** Holds the clock, the limits and the engine parts that all queues of one engine share. */
public final class EngineContext {
    private final InstantSource clock;
    private final RandomGenerator random;
    private final GateQueueRegistry queues = new GateQueueRegistry();
    private final LeaseLimits leaseLimits;
    private final MemoryBudget budget;
    private final FeatureLevel level;
    private final UnreadableItems unreadableItems;
    private final Drops drops = new Drops(() -> part(TraceEngine.class), System::nanoTime);
    private List<EnginePart> parts = List.of();
    private volatile boolean serving;
    private volatile boolean isPaused;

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
        this.unreadableItems = new UnreadableItems(clock);
    }

    /** Returns the feature level of the cluster, which determines what may be stored. */
    public FeatureLevel level() {
        return level;
    }

    /** Returns the registry to which the engine reports the stored items that it cannot read. */
    public UnreadableItems unreadableItems() {
        return unreadableItems;
    }

    /** Returns the place to which the engine reports every message that it drops. */
    public Drops drops() {
        return drops;
    }

    /** Returns the memory budget of this engine. */
    public MemoryBudget budget() {
        return budget;
    }

    public long now() {
        return clock.millis();
    }

    public InstantSource clock() {
        return clock;
    }

    /** Returns the parts of the engine in the order in which they are invoked. */
    public List<EnginePart> parts() {
        return parts;
    }

    /** Sets the parts of the engine. Must be called before the engine starts. */
    public void parts(List<EnginePart> made) {
        parts = made;
    }

    /** Returns the engine part of the given type. */
    public <P extends EnginePart> P part(Class<P> kind) {
        for (var part : parts) {
            if (kind.isInstance(part)) {
                return kind.cast(part);
            }
        }
        throw new IllegalStateException("the engine has no part of type " + kind.getSimpleName()
                + "; this is an internal error: a broker feature was used without being registered");
    }

    RandomGenerator random() {
        return random;
    }

    public HiddenMessageTotals totals() {
        return leaseLimits.hidden();
    }

    LeaseLimits leaseLimits(QueueRules of) {
        return leaseLimits.within(of.tenant()::leasesLeft);
    }

    /** Creates an alarm that runs the task on the given queue's thread. */
    DeadlineTimer alarm(ActiveMQServer server, GateQueue queue, Runnable task) {
        return new DeadlineTimer(
                server.getScheduledPool(), clock, () -> queue.getExecutor().execute(task));
    }

    /** Creates the rules for a new queue on the given address. */
    QueueRules rulesAt(SimpleString address) {
        return new QueueRules(part(TenantEngine.class).at(address));
    }

    /** Returns whether the engine accepts clients. Messages may leave their queues only after that point. */
    boolean isServing() {
        return serving;
    }

    public GateQueueRegistry queues() {
        return queues;
    }

    /** Returns whether messages must stay where they are, because the shard has been restored. */
    public boolean isPaused() {
        return isPaused;
    }

    /** Makes {@link #isPaused} true for the life of the engine, which must not have started. */
    public void pause() {
        isPaused = true;
    }

    /** Returns whether a tenant's messages must stay where they are, after a restore or because it is disabled. */
    public boolean isPausedFor(TenantName tenant) {
        return isPaused || part(TenantEngine.class).owners().isDisabled(tenant);
    }

    /** Returns whether {@link #isPausedFor} applies to a queue. Replies and the forwarding between shards keep working. */
    boolean pauses(QueueConfiguration queue) {
        return isPausedFor(part(TenantEngine.class).at(queue.getAddress()).name())
                && Boolean.TRUE.equals(queue.isDurable())
                && OutboxName.parse(queue.getName()).isEmpty();
    }

    /** Marks the engine as serving and releases the messages that became due while it was starting. */
    public void serve() {
        serving = true;
        queues.loaded().forEach(queue -> queue.gate().scheduleWakeUp());
    }
}
