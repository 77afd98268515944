/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.LineSanitizer;
import java.util.List;

/**
 * The unreadable items of one kind that belong to one queue or other object.
 *
 * @param firstIds the IDs of the first few items, at least one
 * @param reason why the first item that was reported cannot be read
 */
public record UnreadableStatus(UnreadableKind kind, String name, int count, List<String> firstIds, String reason) {
    /** The start of every warning about unreadable items. Such a warning has names that not every user may see. */
    public static final String WARNING_PREFIX = "unreadable data on shard ";

    private static final int NAME_CHARACTERS_MAX = 300;

    public UnreadableStatus {
        firstIds = firstIds.stream()
                .map(id -> LineSanitizer.of(id, NAME_CHARACTERS_MAX))
                .toList();
    }

    /** Returns the name in a form that is safe for a line of text or a label. */
    public String printableName() {
        return LineSanitizer.of(name, NAME_CHARACTERS_MAX);
    }

    /** Returns one line with the items, the reason and the remedy. */
    public String describe() {
        var ids = String.join(", ", firstIds)
                + (count > firstIds.size() ? " and " + (count - firstIds.size()) + " more" : "");
        return kind == UnreadableKind.MESSAGE
                ? "%s %s of queue %s (%s): run 'quorummq quarantine list %s'"
                        .formatted(count == 1 ? "message" : "messages", ids, printableName(), reason, printableName())
                : "%s of %s [%s] (%s): see 'Unreadable items' in the manual's troubleshooting page"
                        .formatted(kind.label(), printableName(), ids, reason);
    }
}
