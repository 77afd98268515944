/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import java.time.Duration;

/** The values that a caller may give to queue attributes. The two sets of ranges differ only where CMQ's are arbitrary. */
public enum AttributeRanges {
    /** The ranges that CMQ documents, which its SDKs and their users rely on. */
    CMQ,
    /** The ranges of the REST API, the commands and the console. */
    NATIVE;

    private static final long TEN_YEARS_SECONDS = 3650 * 86_400L;

    public long min(QueueAttribute attribute) {
        if (this == NATIVE && attribute == QueueAttribute.VISIBILITY_TIMEOUT) {
            return 0;
        }
        return this == NATIVE && attribute == QueueAttribute.MAX_MESSAGES ? 1 : attribute.min();
    }

    public long max(QueueAttribute attribute) {
        return this == NATIVE && attribute == QueueAttribute.RETENTION ? TEN_YEARS_SECONDS : attribute.max();
    }

    long deadLetterSecondsMin() {
        return this == NATIVE ? 1 : 300;
    }

    long deadLetterSecondsMax() {
        return this == NATIVE ? TEN_YEARS_SECONDS : 43_200;
    }

    /** Returns whether the attribute may have the value. The value that it has when it is not set is always allowed. */
    public boolean allows(QueueAttribute attribute, long value) {
        return value == attribute.unset() || (value >= min(attribute) && value <= max(attribute));
    }

    /** Returns whether a dead-letter policy may have this age. */
    public boolean allows(Duration deadLetterAge) {
        var seconds = deadLetterAge.toSeconds();
        return seconds >= deadLetterSecondsMin() && seconds <= deadLetterSecondsMax();
    }
}
