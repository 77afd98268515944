/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.management.QueueBalance;
import java.util.Locale;

/** All the ways in which a message can end. The manual lists them in {@code concepts/guarantees.md}. */
public enum MessageEnd implements QueueBalance.Reason {
    ACKNOWLEDGED(Kind.PASSED_ON, "acknowledged by a consumer, an endpoint or another shard"),
    DEAD_LETTERED(Kind.PASSED_ON, "moved to a dead-letter queue"),
    MOVED_ON_EXPIRY(Kind.PASSED_ON, "moved to the expiry address"),
    MOVED(Kind.PASSED_ON, "moved or redriven by an operator"),
    REMOVED_AT_SOURCE(Kind.PASSED_ON, "removed at the source of a mirror"),

    NO_SUBSCRIBER(Kind.EXPECTED_DROP, "dropped by a topic without a matching subscriber"),
    FILTERED(Kind.EXPECTED_DROP, "dropped by the filter of a queue"),
    DISABLED(Kind.EXPECTED_DROP, "dropped by a disabled queue"),
    NO_CONSUMER(Kind.EXPECTED_DROP, "dropped by a queue without consumers"),
    ADDRESS_FULL(Kind.EXPECTED_DROP, "dropped by a full address"),
    DUPLICATE(Kind.EXPECTED_DROP, "dropped as a duplicate"),
    EXPIRED(Kind.EXPECTED_DROP, "deleted after the time to live"),
    RETENTION(Kind.EXPECTED_DROP, "deleted after the retention period"),
    REPLACED(Kind.EXPECTED_DROP, "replaced by a newer message"),
    PURGED(Kind.EXPECTED_DROP, "purged or discarded on request"),
    QUEUE_DELETED(Kind.EXPECTED_DROP, "deleted together with a queue or subscription"),
    PUSH_FAILED(Kind.EXPECTED_DROP, "discarded after the last failed push"),
    REPLY_FAILED(Kind.EXPECTED_DROP, "dropped on the way to a temporary queue of another shard"),

    UNROUTABLE(Kind.UNEXPECTED_DROP, "accepted by neither a queue nor a dead-letter queue"),
    UNEXPLAINED(Kind.UNEXPECTED_DROP, "removed without a stated reason");

    private final Kind kind;
    private final String description;

    MessageEnd(Kind kind, String description) {
        this.kind = kind;
        this.description = description;
    }

    @Override
    public boolean isDrop() {
        return kind != Kind.PASSED_ON;
    }

    /** Returns whether this end follows from a setting, a command or a documented rule. */
    public boolean isExpected() {
        return kind != Kind.UNEXPECTED_DROP;
    }

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    @Override
    public String description() {
        return description;
    }

    private enum Kind {
        PASSED_ON,
        EXPECTED_DROP,
        UNEXPECTED_DROP
    }
}
