/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.util.Locale;

/** The consumers that each JMS application of the fault-injection test has. */
public enum ConsumerKind {
    QUEUE_CONSUMER,
    DURABLE_SUBSCRIBER,
    NON_DURABLE_SUBSCRIBER,
    RESPONDER,
    /** Receives the responder's replies. A request that is redelivered has two. */
    TEMPORARY_QUEUE;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
