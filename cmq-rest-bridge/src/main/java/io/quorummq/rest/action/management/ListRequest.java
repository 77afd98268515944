/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.Inventory;
import io.quorummq.rest.action.RequestParams;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/**
 * The search and pagination parameters of a list action of the management API. It filters the full list by the search
 * word and builds the response for the requested page.
 */
record ListRequest(String searchWord, long offset, long limit, long now) {
    private static final int LIMIT_DEFAULT = 50;
    private static final int LIMIT_MAX = 1000;

    static ListRequest of(RequestParams params, Inventory inventory) {
        return new ListRequest(
                params.text("searchWord").orElse("").toLowerCase(Locale.ROOT),
                params.within("offset", 0, Integer.MAX_VALUE).orElse(0),
                params.within("limit", 1, LIMIT_MAX).orElse(LIMIT_DEFAULT),
                inventory.now());
    }

    /**
     * Builds the requested page of a list.
     *
     * @param searched returns the text of an item that is matched against the search word
     */
    <T> ResponseBuilder page(
            String name, List<T> all, Function<T, String> searched, Function<T, ResponseBuilder> members) {
        var matches = searchWord.isEmpty()
                ? all
                : all.stream()
                        .filter(item ->
                                searched.apply(item).toLowerCase(Locale.ROOT).contains(searchWord))
                        .toList();
        return new ResponseBuilder()
                .put("totalCount", matches.size())
                .put("timeMillis", now)
                .put(
                        name,
                        matches.stream()
                                .skip(offset)
                                .limit(limit)
                                .map(members)
                                .map(ResponseBuilder::map)
                                .toList());
    }
}
