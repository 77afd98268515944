/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.output;

import static io.quorummq.cli.output.Column.age;
import static io.quorummq.cli.output.Column.count;
import static io.quorummq.cli.output.Column.rate;
import static io.quorummq.cli.output.Column.text;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqRefusal;
import io.quorummq.cmqclient.Listing;
import io.quorummq.cmqclient.Row;
import io.quorummq.core.CmqError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Defines how a listing from a node is fetched and shown as a table.
 *
 * @param names the fallback listing for older nodes, which provides only the first column; null if there is none
 */
public record Report(Listing listing, @Nullable Listing names, List<Column> columns) {
    public static final Report QUEUES = new Report(
            Listing.QUEUES,
            Listing.CMQ_QUEUES,
            List.of(
                    text("QUEUE", "queueName"),
                    text("KIND", "kind"),
                    count("MESSAGES", "messages"),
                    count("VISIBLE", "visible"),
                    count("LEASED", "leased"),
                    count("DELAYED", "delayed"),
                    count("CONSUMERS", "consumers"),
                    age("OLDEST", "oldestMillis"),
                    rate("IN/S", "addedPerSecond"),
                    rate("OUT/S", "acknowledgedPerSecond"),
                    rate("DEAD/S", "deadLetteredPerSecond")));
    public static final Report TOPICS = new Report(
            Listing.TOPICS,
            Listing.CMQ_TOPICS,
            List.of(
                    text("TOPIC", "topicName"),
                    count("SUBSCRIPTIONS", "subscriptions"),
                    count("MESSAGES", "messages"),
                    count("CONSUMERS", "consumers"),
                    age("OLDEST", "oldestMillis"),
                    rate("IN/S", "publishedPerSecond"),
                    rate("OUT/S", "acknowledgedPerSecond")));
    public static final Report TENANTS = new Report(
            Listing.TENANTS,
            null,
            List.of(
                    text("TENANT", "tenantName"),
                    count("QUEUES", "queues"),
                    count("TOPICS", "topics"),
                    count("SUBSCRIPTIONS", "subscriptions"),
                    count("CONNECTIONS", "connections"),
                    count("MESSAGES", "messages"),
                    count("THROTTLED", "throttledTotal")));

    public static final Report CONSUMERS = new Report(
            Listing.CONSUMERS,
            null,
            List.of(
                    text("USER", "user"),
                    text("PROTOCOL", "protocol"),
                    text("FROM", "remoteAddress"),
                    text("CLIENT ID", "clientId"),
                    age("AGE", "sinceMillis"),
                    count("HOLDS", "held"),
                    text("SELECTOR", "selector")));
    public static final Report CONNECTIONS = new Report(
            Listing.CONNECTIONS,
            null,
            List.of(
                    text("USER", "user"),
                    text("PROTOCOL", "protocol"),
                    text("FROM", "remoteAddress"),
                    text("CLIENT ID", "clientId"),
                    age("AGE", "sinceMillis"),
                    count("SESSIONS", "sessions"),
                    count("CONSUMERS", "consumers")));
    public static final Report DEAD_LETTERS = new Report(
            Listing.DEAD_LETTERS,
            null,
            List.of(
                    text("QUEUE", "queueName"),
                    text("SOURCE", "sourceQueue"),
                    count("COUNT", "count"),
                    age("OLDEST", "firstMillis"),
                    age("NEWEST", "lastMillis"),
                    text("REASON", "reason")));
    public static final Report MOVES = new Report(
            Listing.MOVES,
            null,
            List.of(
                    text("MOVE", "moveId"),
                    text("KIND", "kind"),
                    text("QUEUE", "queueName"),
                    text("TARGET", "targetQueue"),
                    text("STATE", "state"),
                    count("MOVED", "moved"),
                    count("STAYED", "skipped"),
                    age("AGE", "startedMillis"),
                    text("USER", "user"),
                    text("PROBLEM", "problem")));

    public Listing.Listed read(CmqClient client, Map<String, String> parameters, int limit) {
        try {
            return listing.first(limit, client, parameters);
        } catch (CompletionException e) {
            if (names == null || !CmqRefusal.is(e, CmqError.UNKNOWN_ACTION)) {
                throw e;
            }
            return names.first(limit, client, parameters);
        }
    }

    /** Returns the member that identifies a row. */
    public String key() {
        return columns.get(0).member();
    }

    public List<String> table(List<Row> rows, long nowMillis, boolean hasRates) {
        var shown = columns.stream()
                .filter(column -> hasRates || column.kind() != Column.Kind.RATE)
                .toList();
        var cells = new ArrayList<List<String>>();
        cells.add(shown.stream().map(Column::heading).toList());
        for (var row : rows) {
            cells.add(shown.stream().map(column -> column.cell(row, nowMillis)).toList());
        }
        return new Table(cells).lines(index -> shown.get(index).kind() != Column.Kind.TEXT);
    }
}
