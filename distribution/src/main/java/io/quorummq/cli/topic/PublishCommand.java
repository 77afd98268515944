/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.topic;

import io.quorummq.cli.client.CmqCommand;
import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.client.MessageOptions;
import io.quorummq.cli.option.StdinBodyReader;
import io.quorummq.cli.option.Units;
import io.quorummq.core.Limits;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code publish} command, which publishes messages to all matching subscriptions of a topic and prints their IDs.
 */
@Command(
        name = "publish",
        mixinStandardHelpOptions = true,
        description = "Publish messages atomically to a topic of a running node and print their IDs.")
public final class PublishCommand extends CmqCommand implements Callable<Integer> {
    private final StdinBodyReader piped;

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic name")
    private String topic = "";

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "BODY",
            description = "Message bodies, up to " + Limits.NATIVE_BATCH_MESSAGES
                    + "; - or omitted: read one from standard input, without its trailing newline")
    private List<String> bodies = List.of(StdinBodyReader.NAME);

    @Option(
            names = "--tag",
            split = ",",
            paramLabel = "TAG",
            description = "Message tag; subscriptions that filter only on other tags do not receive the messages")
    private List<String> tags = List.of();

    @Option(
            names = "--routing-key",
            paramLabel = "KEY",
            description = "Dot-separated routing key, for topics that filter by routing key")
    private @Nullable String routingKey;

    @Option(
            names = "--delay",
            paramLabel = "SECONDS",
            converter = Units.SecondsConverter.class,
            description = "Seconds until the subscriptions deliver the messages")
    private long delaySeconds;

    @Option(names = "--exact", description = "Publish standard input unchanged, including its trailing newline")
    private boolean exact;

    @Mixin
    private MessageOptions message = new MessageOptions();

    /** Creates the command, which reads a body from the input if none is given as an argument. */
    public PublishCommand(CmqCommandSupport commands, InputStream input) {
        super(commands);
        this.piped = new StdinBodyReader(input);
    }

    @Override
    public Integer call() throws IOException {
        var fields = message.parameters(spec.commandLine());
        var parameters = new HashMap<>(fields);
        parameters.put("topicName", topic);
        if (routingKey != null) {
            parameters.put("routingKey", routingKey);
        }
        if (delaySeconds != 0) {
            parameters.put("delaySeconds", Long.toString(delaySeconds));
        }
        for (var i = 0; i < tags.size(); i++) {
            parameters.put("msgTag." + (i + 1), tags.get(i));
        }
        var contents = readBodies();
        for (var i = 0; i < contents.size(); i++) {
            parameters.put("msgBody." + (i + 1), contents.get(i));
        }
        return commands.run(spec, (client, out) -> {
            client.callAndWait("BatchPublishMessage", parameters)
                    .rows("msgList")
                    .forEach(published -> out.println(published.text("msgId")));
        });
    }

    private List<String> readBodies() throws IOException {
        var binary = message.binaryBody(spec.commandLine(), bodies, piped.input());
        if (binary.isPresent()) {
            return List.of(binary.get());
        }
        var texts = new ArrayList<String>();
        for (var body : bodies) {
            texts.add(StdinBodyReader.NAME.equals(body) ? piped.read(spec, exact) : body);
        }
        return texts;
    }
}
