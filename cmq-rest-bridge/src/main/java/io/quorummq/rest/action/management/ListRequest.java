/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.Page;
import io.quorummq.core.management.Inventory;
import io.quorummq.rest.action.ListMerger;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The search and pagination parameters of a list action of the management API. It filters the full list by the search
 * word and builds the response for the requested page.
 */
record ListRequest(String searchWord, Page.Window window, long now) {
    private static final int LIMIT_DEFAULT = 50;
    private static final int LIMIT_MAX = 1000;

    static ListRequest of(RequestParams params, Inventory inventory) {
        return new ListRequest(
                params.text("searchWord").orElse("").toLowerCase(Locale.ROOT),
                params.window().orElseGet(() -> requested(params)),
                inventory.now());
    }

    /** Returns the names that the configuration uses, if the caller asks which items are among them. */
    static Optional<Set<String>> configuredNames(RequestParams params, Inventory inventory) {
        return params.flag("withConfigured").orElse(0) == 1
                ? Optional.of(inventory.configuredNames())
                : Optional.empty();
    }

    /** Returns the route of a list that covers all shards of the tenant. The order is requested only if it is needed. */
    static Route merged(RequestParams params, String list, Supplier<Comparator<Map<String, Object>>> order) {
        return new Route.Merged((shards, queues, caller) -> {
            var page = requested(params);
            return new ListMerger(list, "totalCount", order.get(), page.offset(), page.limit()).merge(shards);
        });
    }

    private static Page.Window requested(RequestParams params) {
        return new Page.Window(
                (int) params.within("offset", 0, Integer.MAX_VALUE).orElse(0),
                (int) params.within("limit", 1, LIMIT_MAX).orElse(LIMIT_DEFAULT));
    }

    /**
     * Builds the requested page of a list.
     *
     * @param searched returns the text of an item that is matched against the search word
     */
    <T> ResponseBuilder page(
            String name, List<T> all, Function<T, String> searched, Function<T, ResponseBuilder> members) {
        return response(name, pageOf(matches(all, searched)), members);
    }

    <T> List<T> matches(List<T> all, Function<T, String> searched) {
        return searchWord.isEmpty()
                ? all
                : all.stream()
                        .filter(item ->
                                searched.apply(item).toLowerCase(Locale.ROOT).contains(searchWord))
                        .toList();
    }

    <T> Page<T> pageOf(List<T> matches) {
        return new Page<>(matches.size(), window.of(matches));
    }

    <T> ResponseBuilder response(String name, Page<T> page, Function<T, ResponseBuilder> members) {
        return new ResponseBuilder()
                .put("totalCount", page.total())
                .put("timeMillis", now)
                .put(name, page.map(members).map(ResponseBuilder::map).items());
    }
}
