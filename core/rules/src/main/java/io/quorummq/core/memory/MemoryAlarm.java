/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.memory;

import io.quorummq.core.ErrorTexts;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last line of defense against running out of heap. While the live heap of a node is too high, producers are first throttled
 * and then rejected. A node has one alarm. One thread reports measurements to it, and any thread may read its state.
 */
public final class MemoryAlarm {

    private static final Logger LOG = LoggerFactory.getLogger(MemoryAlarm.class);

    private final MemoryAlarmSettings settings;
    private final long heapBytes;
    private final LongSupplier nanoTicker;
    private volatile State state = State.CLEAR;
    private volatile long liveBytes;
    private long raisedAtNanos;

    /** The effect of the alarm on producers. */
    public enum State {
        CLEAR,
        THROTTLING,
        REJECTING
    }

    public MemoryAlarm(MemoryAlarmSettings settings, MemoryBudget budget, LongSupplier nanoTicker) {
        this.settings = settings;
        this.heapBytes = budget.heapBytes();
        this.nanoTicker = nanoTicker;
    }

    /** Returns an alarm that is never raised. */
    public static MemoryAlarm disabled(MemoryBudget budget) {
        return new MemoryAlarm(MemoryAlarmSettings.DISABLED, budget, () -> 0);
    }

    public State state() {
        return state;
    }

    public boolean isRaised() {
        return state != State.CLEAR;
    }

    /** Returns the most recent estimate or measurement of the live heap. */
    public long liveBytes() {
        return liveBytes;
    }

    public long heapBytes() {
        return heapBytes;
    }

    /** Returns the live heap size at which the alarm is raised, or 0 if it is disabled. */
    public long raiseBytes() {
        return heapBytes / 100 * settings.raisePercent();
    }

    /** Returns the live heap size below which the alarm is cleared. */
    public long clearBytes() {
        return heapBytes / 100 * settings.clearPercent();
    }

    /** Returns whether the latest estimate is so high that a measurement is needed to determine the state. */
    public boolean needsMeasurement() {
        return isRaised() || (settings.isEnabled() && liveBytes >= raiseBytes());
    }

    /** Reports heap usage that may include garbage. This can clear the alarm, but never raises it. */
    public void estimated(long bytes) {
        liveBytes = bytes;
        if (isRaised() && bytes < clearBytes()) {
            state = State.CLEAR;
            LOG.info("Memory alarm cleared: {}. Producers are accepted again.", usage());
        }
    }

    /** Reports the heap usage right after a garbage collection. */
    public void measured(long bytes) {
        estimated(bytes);
        if (!needsMeasurement()) {
            return;
        }
        var now = nanoTicker.getAsLong();
        if (state == State.CLEAR) {
            raisedAtNanos = now;
            state = State.THROTTLING;
            LOG.warn("Memory alarm raised: {}. Producers are throttled and new queues are rejected.", details());
        }
        var isCritical = bytes >= (raiseBytes() + heapBytes) / 2;
        if (state == State.THROTTLING
                && (isCritical || now - raisedAtNanos >= settings.throttleTime().toNanos())) {
            state = State.REJECTING;
            LOG.error(
                    "Memory alarm is still raised: {}. Producers are rejected until it clears. Consume or purge"
                            + " messages, close unused connections, or increase the heap.",
                    details());
        }
    }

    /** Returns the reason for rejecting a request, for use in the error that the client receives. */
    public String reason() {
        return ErrorTexts.MEMORY_ALARM + details();
    }

    /** Returns a warning for operators, or an empty result unless the alarm is raised. */
    public Optional<String> warning() {
        return switch (state) {
            case CLEAR -> Optional.empty();
            case THROTTLING -> Optional.of(reason() + "; producers are throttled");
            case REJECTING -> Optional.of(reason() + "; producers are rejected");
        };
    }

    private String details() {
        return usage() + " (" + MemoryAlarmSettings.RAISE_KEY + " is " + settings.raisePercent()
                + ", the alarm clears below " + settings.clearPercent() + "%)";
    }

    private String usage() {
        return (liveBytes >> 20) + " MB of the " + (heapBytes >> 20) + " MB heap are in use";
    }
}
