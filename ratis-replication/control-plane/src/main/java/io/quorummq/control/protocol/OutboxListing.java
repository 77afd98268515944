/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outboxes in which messages wait to be forwarded to another shard, with the oldest message first.
 *
 * @param omitted the number of further outboxes, which the limit on the size of a listing excludes
 * @param unavailable the shards whose outboxes are missing, because their leaders did not respond
 */
public record OutboxListing(List<Entry> outboxes, long omitted, List<Integer> unavailable) {
    private static final int OUTBOXES_MAX = 1000;

    /**
     * One outbox.
     *
     * @param shard the shard on which the messages wait
     * @param target the shard that owns the address
     * @param error why the last attempt did not forward all of its messages, or null if it did
     */
    public record Entry(
            int shard,
            String tenant,
            String address,
            int target,
            long messages,
            long oldestMillis,
            @Nullable String error) {}

    /** Sorts the outboxes, and omits those beyond the limit. */
    public OutboxListing {
        omitted += Math.max(0, outboxes.size() - OUTBOXES_MAX);
        outboxes = outboxes.stream()
                .sorted(Comparator.comparingLong(Entry::oldestMillis).reversed())
                .limit(OUTBOXES_MAX)
                .toList();
        unavailable = List.copyOf(unavailable);
    }

    /** Combines the listings of several shards. */
    public static OutboxListing merge(List<OutboxListing> parts) {
        return new OutboxListing(
                parts.stream().flatMap(part -> part.outboxes().stream()).toList(),
                parts.stream().mapToLong(OutboxListing::omitted).sum(),
                parts.stream().flatMap(part -> part.unavailable().stream()).toList());
    }
}
