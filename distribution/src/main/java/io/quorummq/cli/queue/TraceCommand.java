/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.client.CmqCommand;
import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.option.PointInTime;
import io.quorummq.cli.output.JsonPrinter;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.core.LineSanitizer;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code trace} command, which prints the recorded trace events for the messages of a queue or a topic. */
@Command(
        name = "trace",
        mixinStandardHelpOptions = true,
        description =
                "Show the trace events of one message, or of all messages, of a queue or topic that has" + " trace=1.")
public final class TraceCommand extends CmqCommand implements Callable<Integer> {
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);
    private static final int LINE_MAX = 1000;

    @Parameters(index = "0", paramLabel = "NAME", description = "Queue name, or topic name with --topic")
    private String name = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "ID",
            description = "The msgId or JMSMessageID of a single message")
    private String id = "";

    @Option(names = "--topic", description = "Treat NAME as a topic")
    private boolean isTopic;

    @Option(names = "--from", paramLabel = "TIME", description = PointInTime.FORMS)
    private @Nullable String from;

    @Option(names = "--to", paramLabel = "TIME", description = "End of the time range, in the same formats as --from")
    private @Nullable String to;

    @Option(names = "--json", description = "Print one JSON object per line")
    private boolean json;

    /** Creates the command, which calls the node selected by the given options. */
    public TraceCommand(CmqCommandSupport commands) {
        super(commands);
    }

    @Override
    public Integer call() {
        var query = new HashMap<>(nameParameter());
        query.putAll(Map.of(
                "msgId", id, "startTime", seconds("--from", from), "endTime", seconds("--to", to), "limit", "1000"));
        return commands.run(spec, (client, out) -> {
            var events = 0L;
            var dropped = 0L;
            String cursor;
            do {
                var page = client.call("QueryMessageTrace", query).join();
                for (var event : page.objects("eventList")) {
                    print(out, event);
                    events++;
                }
                dropped += page.number("droppedEvents");
                cursor = page.text("nextCursor");
                query.put("cursor", cursor);
            } while (!cursor.isEmpty() && !out.checkError());
            printNotes(client, events, dropped);
        });
    }

    private Map<String, String> nameParameter() {
        return Map.of(isTopic ? "topicName" : "queueName", name);
    }

    private String seconds(String option, @Nullable String time) {
        return time == null
                ? ""
                : Long.toString(Math.max(
                        0, commands.time(spec.commandLine(), option, time).getEpochSecond()));
    }

    private void print(PrintWriter out, Map<String, Object> event) throws IOException {
        if (json) {
            JsonPrinter.print(out, event);
            return;
        }
        var time = Instant.ofEpochMilli(Long.parseLong(String.valueOf(event.get("timeMillis"))));
        var rest = Stream.of("msgId", "subscriptionName", "client", "detail")
                .map(member -> String.valueOf(event.get(member)))
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining("  "));
        out.printf("%s  %-13s  %s%n", TIME.format(time), event.get("stage"), LineSanitizer.of(rest, LINE_MAX));
    }

    private void printNotes(CmqClient client, long events, long dropped) {
        var err = spec.commandLine().getErr();
        if (dropped > 0) {
            err.println(dropped + " events in this time range could not be recorded, so the trace may be incomplete");
        }
        if (events == 0) {
            var attributes = client.call(isTopic ? "GetTopicAttributes" : "GetQueueAttributes", nameParameter())
                    .join();
            err.println(
                    attributes.number("trace") == 1
                            ? "no events"
                            : ("no events: tracing is disabled; enable it with 'quorummq %s set %s" + " trace=1'")
                                    .formatted(isTopic ? "topic" : "queue", name));
        }
        err.flush();
    }
}
