/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.cli.output.TextTable;
import io.quorummq.control.protocol.OutboxContents;
import io.quorummq.control.protocol.OutboxListing;
import io.quorummq.core.LineSanitizer;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Prints the tables of outboxes and of their messages. */
record OutboxPrinter(PrintWriter out) {
    private static final int TEXT_LENGTH_MAX = 300;

    void print(OutboxListing listing) {
        if (!listing.outboxes().isEmpty()) {
            var rows = new ArrayList<List<String>>();
            rows.add(List.of("ADDRESS", "FROM", "TO", "MESSAGES", "OLDEST", "LAST ERROR"));
            listing.outboxes().forEach(outbox -> rows.add(row(outbox)));
            new TextTable(rows).lines(column -> false).forEach(out::println);
        } else if (listing.unavailable().isEmpty()) {
            out.println("No messages are waiting to be forwarded");
        }
        if (listing.omitted() > 0) {
            out.println("Messages are waiting in " + listing.omitted() + " more outboxes");
        }
        listing.unavailable()
                .forEach(shard -> out.println("Shard " + shard + " is unavailable, so its outboxes are not listed"));
    }

    void print(OutboxContents contents) {
        if (contents.messages().isEmpty()) {
            out.println("No messages are waiting for this address on this shard");
            return;
        }
        var rows = new ArrayList<List<String>>();
        rows.add(List.of("ID", "BYTES", "AGE", "SENDER"));
        for (var message : contents.messages()) {
            rows.add(List.of(
                    Long.toString(message.id()),
                    Long.toString(message.bytes()),
                    message.age().toSeconds() + " s",
                    message.user().isEmpty() ? "-" : LineSanitizer.of(message.user(), TEXT_LENGTH_MAX)));
        }
        new TextTable(rows).lines(column -> false).forEach(out::println);
    }

    private static List<String> row(OutboxListing.Entry outbox) {
        return List.of(
                LineSanitizer.of(outbox.address(), TEXT_LENGTH_MAX),
                Integer.toString(outbox.shard()),
                Integer.toString(outbox.target()),
                Long.toString(outbox.messages()),
                outbox.oldestMillis() / 1000 + " s",
                LineSanitizer.of(Objects.requireNonNullElse(outbox.error(), "-"), TEXT_LENGTH_MAX));
    }
}
