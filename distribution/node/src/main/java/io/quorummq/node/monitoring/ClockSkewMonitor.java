/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Monitors the skew between this machine's clock and the cluster time. It logs once when the skew becomes too large and
 * once when it is back to normal.
 */
public final class ClockSkewMonitor implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(ClockSkewMonitor.class);
    private static final long DEPARTURE_MILLIS_MAX = 2_000;
    /**
     * The recovery threshold. It is lower than the warning threshold so that a borderline clock is not reported at
     * every check.
     */
    private static final long BACK_MILLIS_MAX = DEPARTURE_MILLIS_MAX / 2;

    private final String label;
    private final Supplier<OptionalLong> aheadMillis;
    private boolean departed;

    /**
     * Creates the monitor.
     *
     * @param aheadMillis supplies how far this machine's clock is ahead of the cluster time; empty while that is
     *     unknown
     */
    public ClockSkewMonitor(String label, Supplier<OptionalLong> aheadMillis) {
        this.label = label;
        this.aheadMillis = aheadMillis;
    }

    /** Returns how far the local clock is ahead, or null while this node does not know the cluster time. */
    public @Nullable Double aheadSeconds() {
        var ahead = aheadMillis.get();
        return ahead.isPresent() ? ahead.getAsLong() / 1000.0 : null;
    }

    /** Returns a warning if the skew was too large at the last check. */
    @Override
    public synchronized List<String> warnings() {
        var ahead = aheadMillis.get();
        return departed && ahead.isPresent() ? List.of(describeSkew(ahead.getAsLong())) : List.of();
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("check clock skew", this::check));
    }

    /** Checks the clock skew. */
    public synchronized void check() {
        var known = aheadMillis.get();
        if (known.isEmpty()) {
            return;
        }
        var ahead = known.getAsLong();
        if (!departed && Math.abs(ahead) > DEPARTURE_MILLIS_MAX) {
            departed = true;
            LOG.warn("{}: check the machine's time synchronization", describeSkew(ahead));
        } else if (departed && Math.abs(ahead) <= BACK_MILLIS_MAX) {
            departed = false;
            LOG.info("The clock of {} is in sync with the cluster time again", label);
        }
    }

    private String describeSkew(long ahead) {
        return String.format(
                Locale.ROOT,
                "the clock of %s is %.1f s %s the cluster time",
                label,
                Math.abs(ahead) / 1000.0,
                ahead > 0 ? "ahead of" : "behind");
    }
}
