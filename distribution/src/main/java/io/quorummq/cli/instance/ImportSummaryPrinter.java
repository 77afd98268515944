/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import io.quorummq.core.artemis.survey.BrokerInventory;
import io.quorummq.core.artemis.survey.SourceQueue;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Prints a summary of the data found in an Artemis broker and of how the {@code import} command treats it. */
record ImportSummaryPrinter(BrokerInventory survey, List<String> notTaken) {
    private static final int NAMES_MAX = 10;

    void print(PrintWriter out) {
        row(out, "queues", count(SourceQueue.Kind.QUEUE), "");
        row(out, "subscriptions", count(SourceQueue.Kind.SUBSCRIPTION), "");
        row(out, "messages", messages(queue -> queue.kind() != SourceQueue.Kind.INTERNAL), "");
        row(out, "  on pages", survey.paged(), "");
        row(out, "  large", survey.large(), "");
        row(out, "  scheduled", survey.scheduled(), "");
        row(out, "prepared", survey.prepared(), "transactions; completing them requires the permission manage");
        row(out, "duplicate ids", survey.duplicateIds(), "");
        survey.settings().forEach((kind, count) -> row(out, kind, count, remark(kind)));
        notes().forEach(note -> out.println("Note: " + note));
    }

    private static String remark(String setting) {
        return setting.equals(BrokerInventory.USERS)
                ? "not usable here: create new ones with 'quorummq credential add'"
                : "created at runtime; they take precedence over broker.xml";
    }

    private List<String> notes() {
        var notes = new ArrayList<String>();
        var unseen = names(queue -> queue.kind() == SourceQueue.Kind.QUEUE && !queue.isForCmq());
        if (!unseen.isEmpty()) {
            notes.add("CMQ callers do not see " + unseen
                    + ": their names contain wildcards or other invalid characters, or CMQ does not support their queue type. JMS and"
                    + " AMQP clients can use them as before.");
        }
        var forwarded = messages(SourceQueue::isStoreAndForward);
        if (forwarded > 0) {
            notes.add(forwarded
                    + " messages are waiting to be forwarded to other brokers of the old cluster and will remain"
                    + " in " + names(queue -> queue.isStoreAndForward() && queue.messages() > 0)
                    + ": run the old cluster until they are forwarded, then import again.");
        }
        notTaken.forEach(left -> notes.add("not imported: " + left));
        return notes;
    }

    private static void row(PrintWriter out, String what, long count, String remark) {
        out.println("%-18s%,15d  %s".formatted(what, count, remark).stripTrailing());
    }

    private long count(SourceQueue.Kind kind) {
        return survey.queues().stream().filter(queue -> queue.kind() == kind).count();
    }

    private long messages(Predicate<SourceQueue> which) {
        return survey.queues().stream()
                .filter(which)
                .mapToLong(SourceQueue::messages)
                .sum();
    }

    private String names(Predicate<SourceQueue> which) {
        var names =
                survey.queues().stream().filter(which).map(SourceQueue::name).toList();
        var first = names.stream().limit(NAMES_MAX).collect(Collectors.joining(", "));
        return names.size() > NAMES_MAX ? first + " and " + (names.size() - NAMES_MAX) + " more" : first;
    }
}
