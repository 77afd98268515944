/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.artemis.part.EnginePart;
import io.quorummq.core.limit.Limit;
import io.quorummq.core.limit.LimitUsage;
import io.quorummq.core.limit.ResourceLimits;
import io.quorummq.core.memory.MemoryAlarm;
import java.time.InstantSource;
import java.util.List;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBasePlugin;

/** Holds the counts of all limited resources while this node is the leader. */
public final class LimitEngine implements EnginePart {
    private final ResourceLimits limits;
    private final Rejections rejections;
    private final QueueLimit queues;

    public LimitEngine(ActiveMQServer server, ResourceLimits limits, MemoryAlarm alarm, InstantSource clock) {
        this.limits = limits;
        this.rejections = new Rejections(limits, clock);
        this.queues = new QueueLimit(server, limits.max(Limit.QUEUES), alarm, rejections);
    }

    @Override
    public List<ActiveMQServerBasePlugin> plugins() {
        return List.of(queues);
    }

    public QueueLimit queues() {
        return queues;
    }

    /** The current usage of every limit. */
    public List<LimitUsage> usage() {
        return List.of(
                new LimitUsage(Limit.QUEUES, queues.used(), limits.max(Limit.QUEUES), rejections.count(Limit.QUEUES)));
    }
}
