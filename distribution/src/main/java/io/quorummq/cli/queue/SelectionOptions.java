/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.option.NonBlankConverter;
import io.quorummq.cli.option.PointInTime;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * The options that select messages in a queue. A message must match every given option; without options, all visible
 * messages are selected.
 */
final class SelectionOptions {
    @Option(
            names = "--id",
            paramLabel = "MSG_ID",
            converter = NonBlankConverter.class,
            description = "Select the message with this ID or origin ID; repeatable up to 100 times")
    private @Nullable Set<String> ids;

    @Option(
            names = "--source",
            paramLabel = "QUEUE",
            converter = NonBlankConverter.class,
            description = "Select only dead letters from this queue")
    private String source = "";

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            converter = NonBlankConverter.class,
            description = "Select only dead letters with this reason, as printed by 'queue dead-letters'")
    private String reason = "";

    @Option(
            names = "--selector",
            paramLabel = "SELECTOR",
            converter = NonBlankConverter.class,
            description = "Select only messages that match this JMS selector, for example: region = 'north'")
    private String selector = "";

    @Option(
            names = "--text",
            paramLabel = "TEXT",
            converter = NonBlankConverter.class,
            description = "Select only messages whose body contains this text")
    private String text = "";

    @Option(
            names = "--state",
            paramLabel = "STATES",
            converter = NonBlankConverter.class,
            description =
                    "Select messages in these states: all, or a list of visible, leased, backing-off and delayed (default: all with --id, otherwise visible)")
    private String states = "";

    @Option(
            names = "--from",
            paramLabel = "TIME",
            description = "Select only messages that entered the queue at or after this time. " + PointInTime.FORMS)
    private @Nullable String from;

    @Option(
            names = "--until",
            paramLabel = "TIME",
            description = "Select only messages that entered the queue before this time")
    private @Nullable String until;

    Set<String> ids() {
        return ids == null ? Set.of() : ids;
    }

    boolean isAll() {
        return ids().isEmpty()
                && source.isEmpty()
                && reason.isEmpty()
                && selector.isEmpty()
                && text.isEmpty()
                && states.isEmpty()
                && from == null
                && until == null;
    }

    /** Returns the selection as a mutable map of request parameters. */
    Map<String, String> of(CmqCommandSupport commands, CommandLine command, String queue) {
        var parameters = new HashMap<>(Map.of(
                "queueName",
                queue,
                "sourceQueue",
                source,
                "reason",
                reason,
                "selector",
                selector,
                "text",
                text,
                "state",
                states));
        parameters.values().removeIf(String::isEmpty);
        if (from != null) {
            parameters.put(
                    "fromMillis",
                    Long.toString(commands.time(command, "--from", from).toEpochMilli()));
        }
        if (until != null) {
            parameters.put(
                    "untilMillis",
                    Long.toString(commands.time(command, "--until", until).toEpochMilli()));
        }
        var number = 0;
        for (var id : ids()) {
            parameters.put("msgId." + ++number, id);
        }
        return parameters;
    }
}
