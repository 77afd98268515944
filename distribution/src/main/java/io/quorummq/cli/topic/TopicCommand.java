/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.topic;

import io.quorummq.cli.client.AttributeParser;
import io.quorummq.cli.client.AttributePrinter;
import io.quorummq.cli.client.CmqCommand;
import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.client.ListOptions;
import io.quorummq.cli.output.JsonPrinter;
import io.quorummq.cli.output.ListingReport;
import io.quorummq.cli.queue.TailOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The {@code topic list|show|create|set|delete|tail} commands, which manage the topics of a running node. */
@Command(
        name = "topic",
        addMethodSubcommands = false,
        mixinStandardHelpOptions = true,
        description = "List, show, create, change, delete and tail topics of a running node.")
public final class TopicCommand extends CmqCommand implements Runnable {
    private static final AttributeParser ATTRIBUTES =
            new AttributeParser("a topic", List.of("maxMsgSize", "filterType", "trace"), List.of());

    /** Creates the command with the options that all its subcommands share. */
    public TopicCommand(CmqCommandSupport commands) {
        super(commands);
    }

    @Override
    public void run() {
        throw usageError("missing subcommand for topic: list, show, create, set, delete or tail");
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "List topics with their counts. If the output is piped, print only their names.")
    int list(
            @Parameters(
                            arity = "0..1",
                            paramLabel = "WORD",
                            description = "Show only topics whose name contains this text")
                    @Nullable
                    String word,
            @Mixin ListOptions list) {
        return list.search(commands, spec, ListingReport.TOPICS, word);
    }

    @Command(
            name = "show",
            mixinStandardHelpOptions = true,
            description =
                    "Show a topic's attributes and the number of messages that a subscriber has not consumed" + " yet.")
    int show(
            @Parameters(paramLabel = "TOPIC", description = "Topic name") String topic,
            @Option(names = "--json", description = "Print a JSON object") boolean json) {
        return commands.run(spec, (client, out) -> {
            var members = client.call("GetTopicAttributes", Map.of("topicName", topic))
                    .join()
                    .members();
            if (json) {
                JsonPrinter.print(out, members);
            } else {
                AttributePrinter.print(commands.terminal(), out, members, name -> false);
            }
        });
    }

    @Command(name = "create", mixinStandardHelpOptions = true, description = "Create a topic and print its ID.")
    int create(
            @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic name") String topic,
            @Parameters(
                            index = "1..*",
                            arity = "0..*",
                            paramLabel = "NAME=VALUE",
                            description =
                                    "Attributes: maxMessageBytes, filterType (tags, the default, or routingKey), trace")
                    @Nullable
                    List<String> attributes) {
        var parameters = parsed("create", topic, attributes);
        return commands.run(
                spec,
                (client, out) -> out.println(
                        client.call("CreateTopic", parameters).join().text("topicId")));
    }

    @Command(name = "set", mixinStandardHelpOptions = true, description = "Change attributes of a topic.")
    int set(
            @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic name") String topic,
            @Parameters(
                            index = "1..*",
                            arity = "1..*",
                            paramLabel = "NAME=VALUE",
                            description = "Attributes: maxMessageBytes, trace")
                    List<String> attributes) {
        var parameters = parsed("set", topic, attributes);
        if (parameters.containsKey("filterType")) {
            throw new ParameterException(
                    spec.subcommands().getOrDefault("set", spec.commandLine()),
                    "the filterType of a topic cannot be changed; allowed: maxMessageBytes=VALUE, trace=VALUE");
        }
        return commands.run(
                spec,
                (client, out) -> client.call("SetTopicAttributes", parameters).join());
    }

    @Command(
            name = "delete",
            mixinStandardHelpOptions = true,
            description = "Delete a topic that has no subscriptions.")
    int delete(@Parameters(paramLabel = "TOPIC", description = "Topic name") String topic) {
        return commands.run(
                spec,
                (client, out) ->
                        client.call("DeleteTopic", Map.of("topicName", topic)).join());
    }

    @Command(
            name = "tail",
            mixinStandardHelpOptions = true,
            description = "Show the messages that are published to a topic from now on, without subscribing.")
    int tail(@Parameters(paramLabel = "TOPIC", description = "Topic name") String topic, @Mixin TailOptions tail) {
        return tail.follow(commands, spec, "TailTopic", Map.of("topicName", topic));
    }

    private Map<String, String> parsed(String command, String topic, @Nullable List<String> attributes) {
        var parameters = new HashMap<>(ATTRIBUTES.parse(
                spec.subcommands().getOrDefault(command, spec.commandLine()),
                attributes == null ? List.of() : attributes));
        parameters.put("topicName", topic);
        return parameters;
    }
}
