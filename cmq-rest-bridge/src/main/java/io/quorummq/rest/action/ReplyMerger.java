/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.Page;
import io.quorummq.core.queue.CmqQueueService;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;

/** Builds the reply to a request from the replies of all shards of its tenant. */
public interface ReplyMerger {
    /** The member of a {@linkplain RequestParams#allowsPartial partial} reply that lists the shards it leaves out. */
    String UNAVAILABLE_SHARDS = "unavailableShards";

    /** Asks the shards and merges their replies. A request is rejected as by {@link Action#perform}. */
    CompletionStage<Reply> merge(Shards shards, CmqQueueService queues, Caller caller);

    /** The shards of the request's tenant. */
    interface Shards {
        /** Returns the number of shards that are known so far. */
        int count();

        /**
         * Executes the request on every shard, and completes with the members of the replies by shard. Fails with the
         * error of a shard that rejects the request, and with 6000/10050 if a shard is unavailable. If the request
         * {@linkplain RequestParams#allowsPartial allows} it, such a shard is left out of this and all later results.
         *
         * @param windows the {@linkplain RequestParams#window() window} of its list that each shard returns
         */
        CompletionStage<SortedMap<Integer, Map<String, Object>>> ask(IntFunction<Page.Window> windows);
    }

    /** Combines the numeric members of replies. They are counts and are added up, except for three known ones. */
    static Map<String, Object> totals(Collection<Map<String, Object>> replies) {
        var totals = new LinkedHashMap<String, Object>();
        for (var reply : replies) {
            reply.forEach((name, value) -> totals.merge(
                    name,
                    value,
                    (before, next) -> before instanceof Number one && next instanceof Number other
                            ? (Object) combine(name, one.longValue(), other.longValue())
                            : before));
        }
        return totals;
    }

    private static long combine(String member, long one, long other) {
        return switch (member) {
            case "timeMillis", "counting" -> Math.max(one, other);
            case "oldestMillis" -> one == 0 || other == 0 ? Math.max(one, other) : Math.min(one, other);
            default -> one + other;
        };
    }
}
