/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cli.client.CmqCommand;
import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.option.Units;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code message} commands, which act on a received message while its lease lasts, or on a delayed one. */
@Command(
        name = "message",
        addMethodSubcommands = false,
        mixinStandardHelpOptions = true,
        description = "Extend, release, dead-letter or delete a received message; cancel or reschedule a delayed one.")
public final class MessageCommand extends CmqCommand implements Runnable {

    /** Creates the command with the options that all its subcommands share. */
    public MessageCommand(CmqCommandSupport commands) {
        super(commands);
    }

    @Override
    public void run() {
        throw usageError("missing subcommand for message: extend, release, dead-letter, delete, cancel or reschedule");
    }

    @Command(
            name = "extend",
            mixinStandardHelpOptions = true,
            description = "Extend the lease of a message and print when it now ends. The receipt handle stays valid.")
    int extend(
            @Mixin LeasedMessage message,
            @Option(
                            names = "--visibility-timeout",
                            required = true,
                            paramLabel = "SECONDS",
                            converter = Units.SecondsConverter.class,
                            description = "Seconds from now until the lease ends")
                    long seconds) {
        return commands.run(spec, (client, out) -> {
            var lease = client.callAndWait("ExtendLease", message.with("visibilityTimeout", seconds));
            out.println(Instant.ofEpochSecond(lease.number("nextVisibleTime")));
        });
    }

    @Command(
            name = "release",
            mixinStandardHelpOptions = true,
            description = "End the lease of a message, so that it can be received again.")
    int release(
            @Mixin LeasedMessage message,
            @Option(
                            names = "--delay",
                            paramLabel = "SECONDS",
                            converter = Units.SecondsConverter.class,
                            description =
                                    "Seconds until the message can be received again (default: the queue's back-off)")
                    @Nullable
                    Long seconds) {
        return call("ReleaseMessage", message.with("delaySeconds", seconds));
    }

    @Command(
            name = "dead-letter",
            mixinStandardHelpOptions = true,
            description = "Move a message to its queue's dead-letter queue.")
    int deadLetter(
            @Mixin LeasedMessage message,
            @Option(names = "--reason", paramLabel = "TEXT", description = "Reason to record with the dead letter")
                    @Nullable
                    String reason) {
        return call("DeadLetterMessage", message.with("reason", reason));
    }

    @Command(name = "delete", mixinStandardHelpOptions = true, description = "Delete a message that was processed.")
    int delete(@Mixin LeasedMessage message) {
        return call("DeleteMessage", message.parameters());
    }

    @Command(
            name = "cancel",
            mixinStandardHelpOptions = true,
            description = "Delete a delayed message before it is due.")
    int cancel(
            @Parameters(index = "0", paramLabel = "QUEUE", description = "Queue name") String queue,
            @Parameters(index = "1", paramLabel = "ID", description = "Message ID") String id) {
        return call("CancelMessage", Map.of("queueName", queue, "msgId", id));
    }

    @Command(
            name = "reschedule",
            mixinStandardHelpOptions = true,
            description = "Change when a delayed message is due. It keeps its ID.")
    int reschedule(
            @Parameters(index = "0", paramLabel = "QUEUE", description = "Queue name") String queue,
            @Parameters(index = "1", paramLabel = "ID", description = "Message ID") String id,
            @Option(
                            names = "--delay",
                            required = true,
                            paramLabel = "SECONDS",
                            converter = Units.SecondsConverter.class,
                            description = "Seconds from now; 0 delivers the message now")
                    long seconds) {
        return call(
                "RescheduleMessage", Map.of("queueName", queue, "msgId", id, "delaySeconds", Long.toString(seconds)));
    }

    private int call(String action, Map<String, String> parameters) {
        return commands.run(spec, (client, out) -> client.callAndWait(action, parameters));
    }

    /** The arguments that identify a leased message. */
    static final class LeasedMessage {
        @Parameters(index = "0", paramLabel = "QUEUE", description = "Queue name")
        private String queue = "";

        @Parameters(
                index = "1",
                paramLabel = "HANDLE",
                description = "Receipt handle, as printed by 'receive --details' or 'receive --json'")
        private String handle = "";

        Map<String, String> parameters() {
            return Map.of("queueName", queue, "receiptHandle", handle);
        }

        Map<String, String> with(String name, @Nullable Object value) {
            var parameters = new HashMap<>(parameters());
            if (value != null) {
                parameters.put(name, value.toString());
            }
            return parameters;
        }
    }
}
