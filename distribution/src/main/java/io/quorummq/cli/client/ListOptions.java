/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.client;

import io.quorummq.cli.option.PositiveIntConverter;
import io.quorummq.cli.output.JsonPrinter;
import io.quorummq.cli.output.ListingReport;
import io.quorummq.cli.output.RateCalculator;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.PagedListAction;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.core.thread.FutureFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/**
 * The options that control how a CLI command prints a list: as a table, as names or as JSON, and either once or
 * repeatedly.
 */
public final class ListOptions {
    private static final Duration COUNT_PAUSE = Duration.ofMillis(100);
    private static final int COUNT_LOOKS_MAX = 20;

    @Option(names = "--json", description = "Print a JSON array; with --watch, one array per line")
    private boolean isJson;

    @Option(names = "--table", description = "Print a table even if the output is piped")
    private boolean isTable;

    @Option(
            names = "--limit",
            paramLabel = "N",
            converter = PositiveIntConverter.class,
            description = "Show only the first N rows")
    private int limit = Integer.MAX_VALUE;

    @Option(
            names = "--watch",
            description = "Refresh the list until Ctrl-C is pressed; includes rates for queues and topics")
    private boolean isWatched;

    @Option(
            names = "--interval",
            paramLabel = "SECONDS",
            converter = PositiveIntConverter.class,
            description = "Seconds between refreshes with --watch (default: 2)")
    private int seconds = 2;

    @Option(
            names = "--times",
            paramLabel = "N",
            converter = PositiveIntConverter.class,
            description = "Watch the list and exit after printing it N times")
    private int times;

    /** Prints the rows that contain the search text, or all rows if it is null. */
    public int search(CmqCommandSupport commands, CommandSpec spec, ListingReport report, @Nullable String word) {
        return print(commands, spec, report, Map.of("searchWord", word == null ? "" : word));
    }

    public int print(
            CmqCommandSupport commands, CommandSpec spec, ListingReport report, Map<String, String> parameters) {
        return commands.run(spec, (client, out) -> {
            var printer = new Printer(
                    report, commands.terminal(), out, spec.commandLine().getErr());
            Supplier<PagedListAction.ListResult> list = () -> report.listing().first(limit, client, parameters);
            if (isWatched || times > 0) {
                printer.watch(list);
            } else {
                printer.once(list);
            }
        });
    }

    private final class Printer {
        private final ListingReport report;
        private final Terminal terminal;
        private final PrintWriter out;
        private final PrintWriter err;

        Printer(ListingReport report, Terminal terminal, PrintWriter out, PrintWriter err) {
            this.report = report;
            this.terminal = terminal;
            this.out = out;
            this.err = err;
        }

        void once(Supplier<PagedListAction.ListResult> list) throws IOException {
            var listed = list.get();
            for (var look = 0; listed.isCounting() && look < COUNT_LOOKS_MAX; look++) {
                terminal.await(COUNT_PAUSE);
                listed = list.get();
            }
            if (isJson || isTable || terminal.isPresent() || !report.printsOnlyNamesToScripts()) {
                print(listed, listed.rows(), false);
            } else {
                // Print only queues: a script that clears or deletes each name could not tell subscriptions apart from
                // queues.
                printLines(listed.rows().stream()
                        .filter(row -> List.of("", "queue").contains(row.text("kind")))
                        .map(row -> Terminal.printable(row.text(report.key())))
                        .toList());
            }
        }

        /**
         * Prints the list repeatedly. It keeps going through a leader change, which is when users are most likely to be
         * watching.
         */
        void watch(Supplier<PagedListAction.ListResult> list) throws IOException {
            var rates = new RateCalculator(report.key());
            printSnapshot(list.get(), rates);
            for (long look = 2; (times == 0 || look <= times) && !out.checkError(); look++) {
                terminal.await(Duration.ofSeconds(seconds));
                try {
                    printSnapshot(list.get(), rates);
                } catch (CompletionException e) {
                    if (look == times || !CmqErrorResponseException.isTransient(e)) {
                        throw e;
                    }
                    err.println(FutureFailure.cause(e).getMessage() + "; retrying");
                    rates = new RateCalculator(report.key());
                }
            }
        }

        private void printSnapshot(PagedListAction.ListResult listed, RateCalculator rates) throws IOException {
            if (!isJson) {
                out.print(terminal.isPresent() ? Terminal.CLEAR_SCREEN : "");
                out.println(listed.timeMillis() == 0 ? "" : Instant.ofEpochSecond(listed.timeMillis() / 1000));
            }
            print(listed, rates.addTo(listed), true);
        }

        private void print(PagedListAction.ListResult listed, List<ResponseRow> rows, boolean hasRates)
                throws IOException {
            if (isJson) {
                JsonPrinter.print(out, rows.stream().map(ResponseRow::members).toList());
            } else {
                printLines(report.table(rows, listed.timeMillis(), hasRates));
            }
            if (listed.isCounting()) {
                err.println("the node is still counting messages: these numbers are not up to date");
            }
        }

        /** Prints the lines in a single write to avoid screen flicker. */
        private void printLines(List<String> lines) {
            if (!lines.isEmpty()) {
                out.println(String.join(System.lineSeparator(), lines));
            }
        }
    }
}
