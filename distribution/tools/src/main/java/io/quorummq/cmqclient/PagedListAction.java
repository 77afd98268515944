/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The paginated list actions of a node's HTTP API. Each constant can fetch the rows of all pages for a client. */
public enum PagedListAction {
    CMQ_QUEUES("ListQueue", "queueList", 50),
    CMQ_TOPICS("ListTopic", "topicList", 50),
    SUBSCRIPTIONS("ListSubscriptionByTopic", "subscriptionList", 50),
    ALL_SUBSCRIPTIONS("DescribeSubscriptions", "subscriptionList", 1000),
    QUEUES("DescribeQueues", "queueList", 1000),
    TOPICS("DescribeTopics", "topicList", 1000),
    CONSUMERS("DescribeConsumers", "consumerList", 1000),
    CONNECTIONS("DescribeConnections", "connectionList", 1000),
    DEAD_LETTERS("DescribeDeadLetters", "groupList", 1000),
    TENANTS("DescribeTenants", "tenantList", 1000),
    MOVES("DescribeMoves", "moveList", 1000);

    private final String action;
    private final String member;
    private final int pageMax;

    PagedListAction(String action, String member, int pageMax) {
        this.action = action;
        this.member = member;
        this.pageMax = pageMax;
    }

    /** Returns the rows of all pages for the given parameters. */
    public List<ResponseRow> all(CmqClient client, Map<String, String> parameters) {
        return first(Integer.MAX_VALUE, client, parameters).rows();
    }

    /** Returns at most {@code limit} rows, starting with the first. */
    public ListResult first(int limit, CmqClient client, Map<String, String> parameters) {
        var all = new ArrayList<ResponseRow>();
        var page = new HashMap<>(parameters);
        while (true) {
            page.put("offset", Integer.toString(all.size()));
            page.put("limit", Integer.toString(Math.min(pageMax, limit - all.size())));
            var response = client.callAndWait(action, page);
            var rows = response.rows(member);
            all.addAll(rows);
            if (rows.size() < pageMax || all.size() >= limit) {
                return new ListResult(all, response.number("timeMillis"), response.is("counting"));
            }
        }
    }

    /**
     * The result of a list action.
     *
     * @param timeMillis the time of the listing on the cluster's clock, or 0 for CMQ's standard list actions
     * @param isCounting whether counting is still in progress, so that the counts are out of date
     */
    public record ListResult(List<ResponseRow> rows, long timeMillis, boolean isCounting) {}
}
