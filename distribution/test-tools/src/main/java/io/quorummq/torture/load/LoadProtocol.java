/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.time.Duration;
import java.util.Locale;

/**
 * The protocol of a client of the fault-injection test: CMQ over HTTP, or JMS over the
 * Artemis core protocol, AMQP or OpenWire.
 */
public enum LoadProtocol {
    /**
     * The server measures a delay on the cluster's clock. On a new leader, that clock lags by the time that the last
     * entries took to reach the node, and previously sent messages are delivered earlier by that amount.
     */
    HTTP(Duration.ofMillis(500)),
    /** The sender specifies the delivery time itself, using its wall clock. */
    CORE(Duration.ofMillis(20)),
    /** Handles delays like {@link #CORE}. */
    AMQP(Duration.ofMillis(20)),
    /** Handles delays like {@link #HTTP}. */
    OPENWIRE(Duration.ofMillis(500));

    /**
     * The fraction of elapsed time by which the cluster's clock is slewed toward the nodes' wall clocks while those are
     * being changed.
     */
    private static final double DRAWN = 0.05;

    private final Duration behind;

    LoadProtocol(Duration behind) {
        this.behind = behind;
    }

    /** Returns the name used in reports. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /**
     * Returns how much earlier than its delay, measured on a monotonic clock, a message may be delivered while all
     * clocks are correct.
     */
    public Duration earlyMax(Duration delay) {
        return behind.plusMillis(Math.round(delay.toMillis() * DRAWN));
    }
}
