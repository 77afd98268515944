/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.PluginProperties;
import io.quorummq.core.artemis.QueuePlugin;
import io.quorummq.core.artemis.queue.lease.LeaseLimits;
import io.quorummq.core.artemis.queue.send.MemoryAlarmRule;
import io.quorummq.core.artemis.queue.send.SendLimits;
import io.quorummq.core.artemis.queue.trace.TraceSettings;
import io.quorummq.core.limit.ResourceLimits;
import io.quorummq.core.memory.MemoryAlarmSettings;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.visibility.HiddenMessageTotals;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The limits of the queue features that all protocols share, read from the properties of {@link QueuePlugin}.
 *
 * @param leasedMessagesMax the maximum number of leased messages per queue
 * @param leasedBytesMax the maximum memory for leased messages per queue, in bytes
 * @param brokerLeasedMessagesMax the maximum number of leased messages across all queues
 * @param brokerLeasedBytesMax the maximum memory for leased messages across all queues, in bytes
 * @param delayedMessagesMax the maximum number of delayed messages per queue
 * @param delayedBytesMax the maximum memory for delayed messages across all queues, in bytes; the rest are paged to
 *     disk
 * @param delayMax the maximum delay of a message, for all protocols
 * @param ageScan the interval between scans for messages that have exceeded their maximum age
 * @param readCoalescing the interval between reads from a streaming client, or zero to read immediately
 * @param drainTimeout how long a planned stop waits until clients have their responses
 * @param flagsQpidJms whether Qpid JMS gets the redelivered flag without a delivery attempt
 * @param pushedBytesMax the maximum backlog per HTTP endpoint, in bytes; beyond it, the oldest messages are
 *     discarded
 * @param rewindDiskMax the maximum disk space for consumed messages retained for replay, across all queues
 * @param unpagedIdleMessages the number of unpaged messages of other addresses from which one without consumers is paged
 * @param asSent the addresses, or address prefixes ending in {@code *}, whose messages are stored durably only if
 *     the producer requests it, as in Artemis
 * @param budget the memory that the engine may use
 */
public record EngineSettings(
        long leasedMessagesMax,
        long leasedBytesMax,
        long brokerLeasedMessagesMax,
        long brokerLeasedBytesMax,
        long delayedMessagesMax,
        long delayedBytesMax,
        Duration delayMax,
        Duration ageScan,
        Duration readCoalescing,
        Duration drainTimeout,
        boolean flagsQpidJms,
        long pushedBytesMax,
        long rewindDiskMax,
        long unpagedIdleMessages,
        List<String> asSent,
        TraceSettings trace,
        MemoryAlarmSettings alarm,
        ResourceLimits limits,
        MemoryBudget budget) {
    public static final String DRAIN_TIMEOUT_KEY = "drain-timeout-millis";

    /** The settings that apply when {@code broker.xml} specifies none. */
    public static final EngineSettings DEFAULT = of(Map.of());

    /** Copies the list. */
    public EngineSettings {
        asSent = List.copyOf(asSent);
    }

    /** Reads the settings for an engine that may use the entire heap of this process. */
    public static EngineSettings of(Map<String, String> properties) {
        return of(properties, MemoryBudget.ofThisProcess());
    }

    /** Reads the properties and derives the defaults from the budget; rejects unknown keys and values out of range. */
    public static EngineSettings of(Map<String, String> properties, MemoryBudget budget) {
        var read = new PluginProperties(QueuePlugin.class, properties);
        var settings = new EngineSettings(
                positiveNumber(read, "leased-messages-max", 100_000),
                positiveNumber(read, "leased-bytes-max", 256L << 20),
                positiveNumber(read, "broker-leased-messages-max", 1_000_000),
                positiveNumber(read, "broker-leased-bytes-max", budget.heapBytes() / 4),
                positiveNumber(read, "delayed-messages-max", 100_000_000),
                positiveNumber(read, "delayed-bytes-max", Math.max(64L << 20, budget.heapBytes() / 8)),
                read.seconds("delay-seconds-max", Duration.ofDays(366), 1, Long.MAX_VALUE),
                read.seconds("age-scan-seconds", Duration.ofSeconds(1), 1, Long.MAX_VALUE),
                Duration.ofMillis(read.number("read-coalescing-millis", 5, 0, 100)),
                Duration.ofMillis(read.number(DRAIN_TIMEOUT_KEY, 3_000, 200, 10_000)),
                read.isTrue("qpid-jms-redelivered-flag", true),
                positiveNumber(read, "pushed-bytes-max", 1L << 30),
                positiveNumber(read, "rewind-disk-max", 16L << 30),
                positiveNumber(read, "unpaged-idle-messages", 2_000),
                read.list("as-sent-addresses"),
                TraceSettings.of(read),
                MemoryAlarmSettings.of(read),
                ResourceLimits.of(read, budget),
                budget);
        read.removed("check-remote-sends", "true", "A send to another shard now always fails as a local one does");
        read.rejectUnknownKeys();
        return settings;
    }

    private static long positiveNumber(PluginProperties read, String key, long usual) {
        return read.number(key, usual, 1, Long.MAX_VALUE);
    }

    /** Returns the limits on leased messages. */
    public LeaseLimits leaseLimits() {
        return new LeaseLimits(
                new LeaseLimits.LeaseCapacity(leasedMessagesMax, leasedBytesMax),
                new LeaseLimits.LeaseCapacity(brokerLeasedMessagesMax, brokerLeasedBytesMax),
                new HiddenMessageTotals(),
                () -> Long.MAX_VALUE);
    }

    /** Returns the limits that apply to producers. */
    public SendLimits sendLimits(MemoryAlarmRule alarmRule) {
        return new SendLimits(delayedMessagesMax, delayedBytesMax, delayMax, asSent, alarmRule);
    }
}
