/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static io.quorummq.rest.api.Field.integer;
import static io.quorummq.rest.api.Field.text;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.rest.action.Pagination;
import io.quorummq.rest.header.PercentEncoding;
import io.quorummq.rest.json.JsonValues;
import jakarta.ws.rs.core.Response;
import java.util.Base64;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpStatus;

/**
 * Pages through the results of a list action. A cursor holds the sort key of the last item, so creating or deleting
 * other items does not shift the next page, and no node has to remember it.
 */
final class Paging {
    static final Schema QUERY = Schema.of(text("search").as("searchWord"), integer("limit"), text("cursor"));
    static final Field NEXT_CURSOR = text("nextCursor");

    private static final String LIMIT_DEFAULT = "50";
    private static final int COLLECTED_LIMIT_MAX = 500;

    private Paging() {}

    /**
     * Performs the action and responds with one page.
     *
     * @param page the schema of the response, whose first member is the list
     * @param key the members of an item that form its sort key
     */
    static CompletionStage<Response> list(RestCall call, String action, Schema page, String... key) {
        var cursor = call.parameters().values().remove("cursor");
        call.parameters().put(Pagination.AFTER, cursor == null ? "" : decode(cursor));
        return call.byDefault("limit", LIMIT_DEFAULT).perform(action, members -> {
            var items = JsonValues.objects(members, page.fields().get(0).actionName());
            var response = page.select(members);
            if (members.get("totalCount") instanceof Number remaining && remaining.intValue() > items.size()) {
                var last = items.getLast();
                var parts = Stream.of(key).map(last::get).map(String::valueOf).toList();
                response.put(NEXT_CURSOR.name(), encode(Pagination.key(parts)));
            }
            return RestCall.json(HttpStatus.OK_200, response);
        });
    }

    /**
     * The page that a request selects from a list that is collected as a whole.
     *
     * @param after the name that precedes the page, which is empty for the first one
     */
    record Selection(String search, String after, int limit) {

        static Selection of(RestCall call) {
            var limit = call.optional("limit").orElse(LIMIT_DEFAULT);
            if (!limit.matches("[1-9][0-9]{0,2}") || Integer.parseInt(limit) > COLLECTED_LIMIT_MAX) {
                throw Problem.invalid("limit", limit, "1 to " + COLLECTED_LIMIT_MAX);
            }
            return new Selection(
                    call.optional("searchWord").orElse("").toLowerCase(Locale.ROOT),
                    call.optional("cursor").map(Paging::decode).orElse(""),
                    Integer.parseInt(limit));
        }

        /** Returns the members of the response for items that have the member {@code name}. */
        Map<String, Object> page(String list, Stream<Map<String, Object>> items) {
            var found = items.filter(item -> nameOf(item).compareTo(after) > 0
                            && nameOf(item).toLowerCase(Locale.ROOT).contains(search))
                    .sorted(Comparator.comparing(Selection::nameOf))
                    .toList();
            var members = new LinkedHashMap<String, Object>();
            members.put(list, found.stream().limit(limit).toList());
            if (found.size() > limit) {
                members.put(NEXT_CURSOR.name(), encode(nameOf(found.get(limit - 1))));
            }
            return members;
        }

        private static String nameOf(Map<String, Object> item) {
            return String.valueOf(item.get("name"));
        }
    }

    private static String encode(String key) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(key.getBytes(UTF_8));
    }

    private static String decode(String cursor) {
        try {
            return PercentEncoding.utf8(Base64.getUrlDecoder().decode(cursor)).orElseThrow(() -> invalid(cursor));
        } catch (IllegalArgumentException notBase64) {
            throw invalid(cursor);
        }
    }

    private static Problem invalid(String cursor) {
        return Problem.invalid("cursor", cursor, "the nextCursor of a previous response");
    }
}
