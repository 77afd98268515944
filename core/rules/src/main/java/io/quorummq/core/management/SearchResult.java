/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import java.util.List;
import java.util.function.Function;

/**
 * What one request of a {@link Search} has found.
 *
 * @param matches the number of matches in this request
 * @param cursor continues the search, and is empty if that is complete
 * @param examined how many messages all requests of the search have examined
 * @param total how many messages the queue has
 */
public record SearchResult<T>(List<T> messages, long matches, String cursor, long examined, long total) {
    public boolean hasMore() {
        return !cursor.isEmpty();
    }

    <R> SearchResult<R> map(Function<T, R> mapper) {
        return new SearchResult<>(messages.stream().map(mapper).toList(), matches, cursor, examined, total);
    }
}
