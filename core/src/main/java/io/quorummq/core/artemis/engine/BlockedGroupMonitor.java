/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.queue.GateQueue;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns when held-back messages of ordered groups keep a queue from reading the rest of its backlog. */
final class BlockedGroupMonitor implements EnginePart {
    private static final Logger LOG = LoggerFactory.getLogger(BlockedGroupMonitor.class);
    private static final Duration PERIOD = Duration.ofSeconds(10);
    private static final long CHECKS_BETWEEN_WARNINGS = Duration.ofMinutes(5).dividedBy(PERIOD);
    private static final int GROUP_ID_CHARACTERS_MAX = 64;

    private final ActiveMQServer server;
    private final Supplier<Collection<GateQueue>> queues;
    private Set<Long> blockedAtLastCheck = Set.of();
    private long checksUntilWarning;
    private @Nullable ScheduledFuture<?> checks;

    BlockedGroupMonitor(ActiveMQServer server, Supplier<Collection<GateQueue>> queues) {
        this.server = server;
        this.queues = queues;
    }

    @Override
    public void start() {
        checks = server.getScheduledPool()
                .scheduleWithFixedDelay(
                        () -> check().ifPresent(LOG::warn),
                        PERIOD.toMillis(),
                        PERIOD.toMillis(),
                        TimeUnit.MILLISECONDS);
    }

    /** Returns a warning if a queue was blocked at this check and the previous one, and none was returned recently. */
    Optional<String> check() {
        var blocked = new HashSet<Long>();
        Optional<String> warning = Optional.empty();
        checksUntilWarning--;
        for (var queue : queues.get()) {
            if (queue.isReadAheadBlocked()) {
                blocked.add(queue.getID());
                if (checksUntilWarning <= 0 && blockedAtLastCheck.contains(queue.getID())) {
                    checksUntilWarning = CHECKS_BETWEEN_WARNINGS;
                    warning = describe(queue);
                }
            }
        }
        blockedAtLastCheck = blocked;
        return warning;
    }

    private static Optional<String> describe(GateQueue queue) {
        return queue.groups()
                .largestGroup()
                .map(group -> "Queue " + queue.getName() + ": the read-ahead is full of messages that wait for an"
                        + " earlier message of their group, " + group.messages() + " of them in group '"
                        + LineSanitizer.of(group.groupId(), GROUP_ID_CHARACTERS_MAX)
                        + "'. Messages of other groups that are still on disk wait until these groups advance."
                        + " Check the consumers, or set a dead-letter policy if a message keeps failing.");
    }

    @Override
    public void close() {
        if (checks != null) {
            checks.cancel(false);
        }
    }
}
