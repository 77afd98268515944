/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.output.JsonPrinter;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.ReceivedMessage;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The {@code receive} command, which receives messages from a queue of a running node and prints one body or one JSON
 * object per line.
 */
@Command(
        name = "receive",
        mixinStandardHelpOptions = true,
        description = {
            "Receive messages from a queue of a running node and print their bodies.",
            "A message that is not deleted can be received again after the queue's visibility timeout" + " expires."
        })
public final class ReceiveCommand implements Callable<Integer> {
    private static final int BATCH = 16;
    private static final int WAIT_SECONDS_MAX = 30;
    private static final int MESSAGES_MAX = 1_000_000;

    @Mixin
    private CmqCommandSupport commands;

    @Spec
    @SuppressWarnings("NullAway.Init") // Injected by picocli before the command runs.
    private CommandSpec spec;

    @Parameters(paramLabel = "QUEUE", description = "Queue name")
    private String queue = "";

    @Option(
            names = "--max",
            paramLabel = "N",
            defaultValue = "1",
            description = "Maximum number of messages (default: 1)")
    private int max;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            defaultValue = "0",
            description = "Seconds to wait for the first message, 0 to 30 (default: 0)")
    private int waitSeconds;

    @Option(names = "--delete", description = "Delete each message after printing it")
    private boolean delete;

    @Option(
            names = "--json",
            description = "Print each message as a JSON object on one line, with its ID, receipt handle and timestamps")
    private boolean json;

    /** Creates the command with the options shared by all commands that call the CMQ API. */
    public ReceiveCommand(CmqCommandSupport commands) {
        this.commands = commands;
    }

    @Override
    public Integer call() {
        requireInRange("--max", max, 1, MESSAGES_MAX);
        requireInRange("--wait", waitSeconds, 0, WAIT_SECONDS_MAX);
        return commands.run(spec, this::receive);
    }

    private void receive(CmqClient client, PrintWriter out) throws IOException {
        var wait = Duration.ofSeconds(waitSeconds);
        int left = max;
        while (left > 0) {
            var messages = client.batchReceiveMessage(queue, Math.min(left, BATCH), wait)
                    .join();
            if (messages.isEmpty()) {
                return;
            }
            for (var message : messages) {
                print(message, out);
            }
            // Messages that were not printed must not be deleted.
            if (out.checkError()) {
                throw new IOException(
                        "failed to write to standard output; the last messages received were not deleted");
            }
            if (delete) {
                deleteMessages(client, messages);
            }
            left -= messages.size();
            wait = Duration.ZERO;
        }
    }

    private void deleteMessages(CmqClient client, List<ReceivedMessage> messages) throws IOException {
        var failures = client.batchDeleteMessage(
                        queue,
                        messages.stream().map(ReceivedMessage::receiptHandle).toList())
                .join();
        if (!failures.isEmpty()) {
            throw new IOException("failed to delete " + failures.size() + " of " + messages.size()
                    + " messages; first error: " + failures.get(0).message());
        }
    }

    private void print(ReceivedMessage message, PrintWriter out) throws IOException {
        if (!json) {
            out.println(message.body());
            if (!message.deadLetterSource().isEmpty()) {
                // Print this on stderr, because a script may be reading the bodies from stdout.
                var reason = message.deadLetterReason().isEmpty() ? "" : ": " + message.deadLetterReason();
                spec.commandLine().getErr().println("dead letter from queue " + message.deadLetterSource() + reason);
            }
            return;
        }
        var members = new LinkedHashMap<String, Object>();
        members.put("msgId", message.msgId());
        members.put("receiptHandle", message.receiptHandle());
        members.put("msgBody", message.body());
        members.put("enqueueTime", message.enqueued().getEpochSecond());
        members.put("firstDequeueTime", message.firstDequeued().getEpochSecond());
        members.put("nextVisibleTime", message.nextVisible().getEpochSecond());
        members.put("dequeueCount", message.dequeueCount());
        if (!message.deadLetterSource().isEmpty()) {
            members.put("deadLetterSourceQueue", message.deadLetterSource());
            members.put("deadLetterReason", message.deadLetterReason());
        }
        JsonPrinter.print(out, members);
    }

    private void requireInRange(String option, int value, int least, int most) {
        if (value < least || value > most) {
            throw new ParameterException(
                    spec.commandLine(), option + "=" + value + ", allowed: " + least + " to " + most);
        }
    }
}
