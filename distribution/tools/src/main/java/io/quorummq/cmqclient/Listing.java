/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import java.util.List;
import java.util.Map;

/** The constants of {@link PagedListAction} under the name that was released with the JUnit extensions. */
public enum Listing {
    CMQ_QUEUES(PagedListAction.CMQ_QUEUES),
    CMQ_TOPICS(PagedListAction.CMQ_TOPICS),
    SUBSCRIPTIONS(PagedListAction.SUBSCRIPTIONS),
    QUEUES(PagedListAction.QUEUES),
    TOPICS(PagedListAction.TOPICS),
    CONSUMERS(PagedListAction.CONSUMERS),
    CONNECTIONS(PagedListAction.CONNECTIONS),
    DEAD_LETTERS(PagedListAction.DEAD_LETTERS),
    TENANTS(PagedListAction.TENANTS),
    MOVES(PagedListAction.MOVES);

    private final PagedListAction action;

    Listing(PagedListAction action) {
        this.action = action;
    }

    /** Returns the rows of all pages for the given parameters. */
    public List<Row> all(CmqClient client, Map<String, String> parameters) {
        return Row.allOf(action.all(client, parameters));
    }

    /** Returns at most {@code limit} rows, starting with the first. */
    public Listed first(int limit, CmqClient client, Map<String, String> parameters) {
        var result = action.first(limit, client, parameters);
        return new Listed(Row.allOf(result.rows()), result.timeMillis(), result.isCounting());
    }

    /** A {@link PagedListAction.ListResult} under its released name. */
    public record Listed(List<Row> rows, long timeMillis, boolean isCounting) {}
}
