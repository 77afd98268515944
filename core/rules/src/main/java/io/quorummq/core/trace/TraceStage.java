/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.trace;

import java.util.Locale;

/**
 * The stages in the life of a traced message. They are stored by ordinal, so new constants must be added at the end.
 */
public enum TraceStage {
    PRODUCED,
    STORED,
    DELIVERED,
    RETURNED,
    DELETED,
    EXPIRED,
    DEAD_LETTERED,
    PUSHED,
    /** A rewind, which applies to all messages of a queue that were produced since a given time. */
    REWOUND,
    /** The arrival of a message that was sent on another shard of a spread tenant. */
    FORWARDED;

    /** Returns the name of the stage as it is shown to users. */
    public String displayName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
