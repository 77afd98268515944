/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.option.NonBlankConverter;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that select messages in a queue. A message must match every given option; without options, all messages
 * are selected.
 */
final class SelectionOptions {
    @Option(
            names = "--id",
            paramLabel = "MSG_ID",
            converter = NonBlankConverter.class,
            description = "Select the message with this ID; repeatable up to 100 times")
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

    Set<String> ids() {
        return ids == null ? Set.of() : ids;
    }

    boolean isAll() {
        return ids().isEmpty() && source.isEmpty() && reason.isEmpty() && selector.isEmpty();
    }

    /** Returns the selection as a mutable map of request parameters. */
    Map<String, String> of(String queue) {
        var parameters = new HashMap<>(
                Map.of("queueName", queue, "sourceQueue", source, "reason", reason, "selector", selector));
        parameters.values().removeIf(String::isEmpty);
        var number = 0;
        for (var id : ids()) {
            parameters.put("msgId." + ++number, id);
        }
        return parameters;
    }
}
