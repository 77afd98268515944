/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.client.CmqCommand;
import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.option.Units;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.core.CmqError;
import io.quorummq.core.Limits;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code receive} command, which receives messages from a queue of a running node and prints them.
 */
@Command(
        name = "receive",
        mixinStandardHelpOptions = true,
        description = {
            "Receive messages from a queue of a running node and print their bodies.",
            "Without --delete, a message stays leased until its visibility timeout expires, and can then be received"
                    + " again. Each receive counts as a delivery attempt. The 'message' commands extend or end the lease."
        })
public final class ReceiveCommand extends CmqCommand implements Callable<Integer> {
    private static final int WAIT_SECONDS_MAX = 30;
    private static final int FOLLOW_WAIT_SECONDS = 20;
    private static final int MESSAGES_MAX = 1_000_000;

    @Parameters(paramLabel = "QUEUE", description = "Queue name")
    private String queue = "";

    @Option(
            names = "--max",
            paramLabel = "N",
            defaultValue = "1",
            description = "Maximum number of messages (default: 1)")
    private int max;

    @Option(
            names = "--batch",
            paramLabel = "N",
            defaultValue = "16",
            description =
                    "Messages to lease with each request, up to " + Limits.NATIVE_BATCH_MESSAGES + " (default: 16)")
    private int batch;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            converter = Units.SecondsConverter.class,
            defaultValue = "0",
            description = "Seconds to wait for the first message, 0 to 30 (default: 0)")
    private long waitSeconds;

    @Option(
            names = "--follow",
            description =
                    "Keep waiting and receiving, also through a failover, until interrupted or until a given --max is reached")
    private boolean follows;

    @Option(names = "--delete", description = "Delete each message after printing it")
    private boolean delete;

    @Option(
            names = "--visibility-timeout",
            paramLabel = "SECONDS",
            converter = Units.SecondsConverter.class,
            description = "Seconds for which the messages stay leased (default: the queue's visibilityTimeout)")
    private @Nullable Long visibilitySeconds;

    @Mixin
    private ReceiveOutput output;

    /** Creates the command with the options shared by all commands that call the CMQ API. */
    public ReceiveCommand(CmqCommandSupport commands, PrintStream standardOutput) {
        super(commands);
        this.output = new ReceiveOutput(standardOutput);
    }

    @Override
    public Integer call() {
        requireInRange("--max", max, 1, MESSAGES_MAX);
        requireInRange("--batch", batch, 1, Limits.NATIVE_BATCH_MESSAGES);
        requireInRange("--wait", waitSeconds, 0, WAIT_SECONDS_MAX);
        if (follows && output.writesOneMessage()) {
            throw usageError("--follow cannot be combined with --output");
        }
        output.validate(spec.commandLine(), max, commands.terminal());
        return commands.run(spec, this::receive);
    }

    private void receive(CmqClient client, PrintWriter out) throws IOException {
        var parameters = new HashMap<String, String>();
        if (visibilitySeconds != null) {
            parameters.put("visibilityTimeout", visibilitySeconds.toString());
        }
        parameters.put("queueName", queue);
        if (follows) {
            follow(client, parameters, out);
            return;
        }
        for (long left = max; left > 0; ) {
            var messages = nextBatch(client, parameters, left, left == max ? waitSeconds : 0);
            if (messages.isEmpty()) {
                output.noMessage();
                return;
            }
            process(client, messages, out);
            left -= messages.size();
        }
    }

    /** The first request does not wait, so that a wrong endpoint fails at once. */
    private void follow(CmqClient client, Map<String, String> parameters, PrintWriter out) throws IOException {
        var left = spec.commandLine().getParseResult().hasMatchedOption("--max") ? max : Long.MAX_VALUE;
        var retries = new RequestRetries(commands.terminal(), spec.commandLine().getErr());
        while (left > 0) {
            try {
                var messages = nextBatch(client, parameters, left, retries.hasResponded() ? FOLLOW_WAIT_SECONDS : 0);
                retries.onResponse();
                process(client, messages, out);
                left -= messages.size(); // Messages that could not be deleted count when they are redelivered.
            } catch (CompletionException e) {
                retries.onFailure(e);
            }
        }
    }

    private void process(CmqClient client, List<ResponseRow> messages, PrintWriter out) throws IOException {
        for (var message : messages) {
            output.write(message, spec.commandLine(), commands.terminal());
        }
        // Messages that were not printed must not be deleted.
        if (out.checkError()) {
            throw new IOException("failed to write to standard output; the last messages received were not deleted");
        }
        if (delete && !messages.isEmpty()) {
            deleteMessages(client, messages);
        }
    }

    private List<ResponseRow> nextBatch(CmqClient client, Map<String, String> parameters, long left, long waitSeconds) {
        parameters.put("numOfMsg", Long.toString(Math.min(left, batch)));
        parameters.put("pollingWaitSeconds", Long.toString(waitSeconds));
        try {
            return client.callAndWait("BatchReceiveMessage", parameters).rows("msgInfoList");
        } catch (CompletionException e) {
            if (CmqErrorResponseException.is(e, CmqError.NO_MESSAGE)) {
                return List.of();
            }
            throw e;
        }
    }

    private void deleteMessages(CmqClient client, List<ResponseRow> messages) throws IOException {
        var handles =
                messages.stream().map(message -> message.text("receiptHandle")).toList();
        var failures = client.batchDeleteMessage(queue, handles).join();
        if (!failures.isEmpty()) {
            throw new IOException("failed to delete " + failures.size() + " of " + messages.size()
                    + " messages; first error: " + failures.get(0).message());
        }
    }

    private void requireInRange(String option, long value, int least, int most) {
        if (value < least || value > most) {
            throw usageError(option + "=" + value + ", allowed: " + least + " to " + most);
        }
    }
}
