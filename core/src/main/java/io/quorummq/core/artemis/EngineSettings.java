/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis;

import io.quorummq.core.PluginProperties;
import io.quorummq.core.artemis.lease.LeaseLimits;
import io.quorummq.core.artemis.send.MemoryAlarmRule;
import io.quorummq.core.artemis.send.SendLimits;
import io.quorummq.core.artemis.trace.TraceSettings;
import io.quorummq.core.limit.ResourceLimits;
import io.quorummq.core.memory.MemoryAlarmSettings;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.visibility.HiddenTotals;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * What bounds the queue features that every protocol shares; the properties of {@link QueuePlugin}.
 *
 * @param leasedMessagesMax most messages of one queue under a lease at once
 * @param leasedBytesMax most bytes of memory that the leased messages of one queue may take
 * @param brokerLeasedMessagesMax most messages of all queues under a lease at once
 * @param brokerLeasedBytesMax most bytes of memory that the leased messages of all queues may take
 * @param delayedMessagesMax most messages of one queue that wait for their time
 * @param delayedBytesMax most bytes of memory that delayed messages of all queues together may take; the others are on pages
 * @param delayMax the longest delay of a message, whatever protocol it comes by
 * @param ageScan how often messages that grew too old are looked for
 * @param readCoalescing how often an AMQP client that streams is read; zero: at once
 * @param pushedBytesMax how much may wait for one HTTP endpoint; beyond that the oldest messages are given up
 * @param rewindDiskMax how much of the disk consumed messages of all queues may take that are kept for a rewind
 * @param asSent addresses, or beginnings of addresses that end with {@code *}, whose messages are stored durably only if
 *     their sender asks for it, as in Artemis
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
        long pushedBytesMax,
        long rewindDiskMax,
        List<String> asSent,
        TraceSettings trace,
        MemoryAlarmSettings alarm,
        ResourceLimits limits,
        MemoryBudget budget) {
    /** What holds where {@code broker.xml} says nothing. */
    public static final EngineSettings DEFAULT = of(Map.of());

    /** Copies the list. */
    public EngineSettings {
        asSent = List.copyOf(asSent);
    }

    /** The settings of an engine that may use the whole heap of this process. */
    public static EngineSettings of(Map<String, String> properties) {
        return of(properties, MemoryBudget.ofThisProcess());
    }

    /** Reads the properties and derives the defaults from the budget; rejects unknown keys and values out of range. */
    public static EngineSettings of(Map<String, String> properties, MemoryBudget budget) {
        var read = new PluginProperties(QueuePlugin.class, properties);
        var settings = new EngineSettings(
                fromOne(read, "leased-messages-max", 100_000),
                fromOne(read, "leased-bytes-max", 256L << 20),
                fromOne(read, "broker-leased-messages-max", 1_000_000),
                fromOne(read, "broker-leased-bytes-max", budget.heapBytes() / 4),
                fromOne(read, "delayed-messages-max", 100_000_000),
                fromOne(read, "delayed-bytes-max", Math.max(64L << 20, budget.heapBytes() / 8)),
                read.seconds("delay-seconds-max", Duration.ofDays(366), 1, Long.MAX_VALUE),
                read.seconds("age-scan-seconds", Duration.ofSeconds(1), 1, Long.MAX_VALUE),
                Duration.ofMillis(read.number("read-coalescing-millis", 5, 0, 100)),
                fromOne(read, "pushed-bytes-max", 1L << 30),
                fromOne(read, "rewind-disk-max", 16L << 30),
                read.list("as-sent-addresses"),
                TraceSettings.of(read),
                MemoryAlarmSettings.of(read),
                ResourceLimits.of(read, budget),
                budget);
        read.refuseUnknown();
        return settings;
    }

    private static long fromOne(PluginProperties read, String key, long usual) {
        return read.number(key, usual, 1, Long.MAX_VALUE);
    }

    /** What receivers may have. */
    LeaseLimits leaseLimits() {
        return new LeaseLimits(
                new LeaseLimits.Room(leasedMessagesMax, leasedBytesMax),
                new LeaseLimits.Room(brokerLeasedMessagesMax, brokerLeasedBytesMax),
                new HiddenTotals(),
                () -> Long.MAX_VALUE);
    }

    /** What senders may do. */
    SendLimits sendLimits(MemoryAlarmRule alarmRule) {
        return new SendLimits(delayedMessagesMax, delayedBytesMax, delayMax, asSent, alarmRule);
    }
}
