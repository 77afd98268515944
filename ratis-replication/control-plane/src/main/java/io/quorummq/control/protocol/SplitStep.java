/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** How far a shard split has come. */
public enum SplitStep {
    /** Nothing has started. This is the result of a dry run. */
    PLANNED,
    /** The new shard's nodes copy the files while the source shard serves. */
    COPYING,
    /** The source shard's engine is stopped, and the nodes complete their copies. */
    PREPARED,
    /** The tenant belongs to the new shard. Each side deletes the other's data before it serves. */
    DONE,
    /** Both sides have deleted the other's data and serve clients. */
    FINISHED,
    /** The tenant stays on the source shard. */
    CANCELLED;

    /** Parses the form that {@link #toString} returns, or throws {@link IllegalArgumentException}. */
    public static SplitStep parse(String text) {
        return valueOf(text.toUpperCase(Locale.ROOT));
    }

    public boolean hasEnded() {
        return this == FINISHED || this == CANCELLED;
    }

    @JsonValue
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
