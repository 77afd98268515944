/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.output;

import static io.quorummq.cli.output.TableColumn.age;
import static io.quorummq.cli.output.TableColumn.count;
import static io.quorummq.cli.output.TableColumn.counts;
import static io.quorummq.cli.output.TableColumn.rate;
import static io.quorummq.cli.output.TableColumn.text;

import io.quorummq.cmqclient.PagedListAction;
import io.quorummq.cmqclient.ResponseRow;
import java.util.ArrayList;
import java.util.List;

/** Defines how a CLI command fetches a listing from a node, such as its queues, and shows it as a table. */
public record ListingReport(PagedListAction listing, List<TableColumn> columns) {
    public static final ListingReport QUEUES = new ListingReport(
            PagedListAction.QUEUES,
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
                    rate("DEAD/S", "deadLetteredPerSecond"),
                    TableColumn.unlessZero("STUCK", "stuckConsumers"),
                    TableColumn.unlessZero("PAUSED", "paused"),
                    TableColumn.unlessZero("COUNTING", "counting")));
    public static final ListingReport TOPICS = new ListingReport(
            PagedListAction.TOPICS,
            List.of(
                    text("TOPIC", "topicName"),
                    count("SUBSCRIPTIONS", "subscriptions"),
                    count("MESSAGES", "messages"),
                    count("CONSUMERS", "consumers"),
                    age("OLDEST", "oldestMillis"),
                    rate("IN/S", "publishedPerSecond"),
                    rate("OUT/S", "acknowledgedPerSecond"),
                    TableColumn.unlessZero("COUNTING", "counting")));
    public static final ListingReport TENANTS = new ListingReport(
            PagedListAction.TENANTS,
            List.of(
                    text("TENANT", "tenantName"),
                    TableColumn.optional("SHARD", "shard"),
                    TableColumn.optional("SPREAD", "spread"),
                    count("QUEUES", "queues"),
                    count("TOPICS", "topics"),
                    count("SUBSCRIPTIONS", "subscriptions"),
                    count("CONNECTIONS", "connections"),
                    count("MESSAGES", "messages"),
                    count("THROTTLED", "throttledTotal")));

    public static final ListingReport CONSUMERS = new ListingReport(
            PagedListAction.CONSUMERS,
            List.of(
                    text("USER", "user"),
                    text("PROTOCOL", "protocol"),
                    text("FROM", "remoteAddress"),
                    text("CLIENT ID", "clientId"),
                    age("AGE", "sinceMillis"),
                    count("HOLDS", "held"),
                    text("SELECTOR", "selector"),
                    text("OLDEST", "oldestMsgId"),
                    age("WAITING", "unacknowledgedSinceMillis"),
                    age("LAST ACK", "lastAcknowledgedMillis"),
                    text("ID", "consumerId")));
    public static final ListingReport CONNECTIONS = new ListingReport(
            PagedListAction.CONNECTIONS,
            List.of(
                    text("USER", "user"),
                    text("PROTOCOL", "protocol"),
                    text("FROM", "remoteAddress"),
                    text("CLIENT ID", "clientId"),
                    age("AGE", "sinceMillis"),
                    count("SESSIONS", "sessions"),
                    count("CONSUMERS", "consumers"),
                    text("ID", "connectionId")));
    public static final ListingReport DEAD_LETTERS = new ListingReport(
            PagedListAction.DEAD_LETTERS,
            List.of(
                    text("QUEUE", "queueName"),
                    text("SOURCE", "sourceQueue"),
                    count("COUNT", "count"),
                    age("OLDEST", "firstMillis"),
                    age("NEWEST", "lastMillis"),
                    text("REASON", "reason"),
                    counts("FAILURES", "failures")));
    public static final ListingReport MOVES = new ListingReport(
            PagedListAction.MOVES,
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

    /** Returns whether output that is not for a terminal has one name per line, unless a table is requested. */
    public boolean printsOnlyNamesToScripts() {
        return listing == PagedListAction.QUEUES || listing == PagedListAction.TOPICS;
    }

    /** Returns the member that identifies a row. */
    public String key() {
        return columns.get(0).member();
    }

    public List<String> table(List<ResponseRow> rows, long nowMillis, boolean hasRates) {
        var shown = columns.stream()
                .filter(column -> hasRates || column.kind() != TableColumn.Kind.RATE)
                .filter(column -> column.kind() != TableColumn.Kind.OPTIONAL
                        || rows.stream().anyMatch(row -> row.members().containsKey(column.member())))
                .filter(column -> column.kind() != TableColumn.Kind.UNLESS_ZERO
                        || rows.stream().anyMatch(row -> row.number(column.member()) != 0))
                .toList();
        var cells = new ArrayList<List<String>>();
        cells.add(shown.stream().map(TableColumn::heading).toList());
        for (var row : rows) {
            cells.add(shown.stream().map(column -> column.cell(row, nowMillis)).toList());
        }
        return new TextTable(cells).lines(index -> shown.get(index).isAlignedRight());
    }
}
