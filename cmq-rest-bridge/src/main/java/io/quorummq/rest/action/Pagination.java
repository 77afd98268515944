/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.CmqError;
import io.quorummq.core.Page;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Implements CMQ's pagination, with searchWord, offset and limit in the request, and totalCount and the list in the
 * response.
 */
public final class Pagination {
    /**
     * The parameter with which the REST API continues a list after a sort key. It is empty for the first page, and
     * {@code totalCount} counts only the items that follow it.
     */
    public static final String AFTER = "afterKey";

    private Pagination() {}

    /** Returns the page that the caller requests. An offset requires a limit. */
    public static Page.Query query(RequestParams params) {
        var offset = params.integer("offset");
        var limit = params.integer("limit");
        if (offset.isPresent() && limit.isEmpty()) {
            throw CmqError.MISSING_PARAMETER.naming("limit");
        }
        var query = Page.Query.of(params.text("searchWord").orElse(""), offset, limit);
        return new Page.Query(query.searchWord(), query.offset(), query.limit(), after(params), params.window());
    }

    /** Returns the route of a list that covers all shards of the tenant and is ordered by the given member. */
    public static Route merged(RequestParams params, String list, String name) {
        return new Route.Merged((shards, queues, caller) -> {
            var query = query(params);
            var order = query.after().isPresent() ? ListMerger.byKey(name) : ListMerger.byName(name);
            return new ListMerger(list, "totalCount", order, query.offset(), query.limit()).merge(shards);
        });
    }

    /** Returns the value of {@link #AFTER}, even if it is empty. */
    public static Optional<String> after(RequestParams params) {
        return Optional.ofNullable(params.all().get(AFTER));
    }

    /** Returns the sort key of an item that several names identify. The key of a single name is that name. */
    public static String key(List<String> names) {
        return String.join("\0", names);
    }

    /** Returns whether the caller asks for queues or topics with extended names too. */
    public static boolean allNames(RequestParams params) {
        return params.flag("allNames").orElse(0) == 1;
    }

    /** Builds a response that contains the page as a list with the given name, converting each item to its members. */
    public static <T> Reply reply(Page<T> page, String list, Function<T, Map<String, Object>> members) {
        var reply = new LinkedHashMap<String, Object>();
        reply.put("totalCount", page.total());
        reply.put(list, page.items().stream().map(members).toList());
        return Reply.of(reply);
    }
}
