/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.topic;

import io.quorummq.cli.client.AttributeParser;
import io.quorummq.cli.client.AttributePrinter;
import io.quorummq.cli.client.CmqCommand;
import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.client.DeletionConfirmation;
import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.cli.output.JsonPrinter;
import io.quorummq.cmqclient.PagedListAction;
import io.quorummq.cmqclient.ResponseRow;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/**
 * The {@code subscription list|show|create|set|retry|delete} commands, which manage the topic subscriptions of a running
 * node.
 */
@Command(
        name = "subscription",
        addMethodSubcommands = false,
        mixinStandardHelpOptions = true,
        description = "List, show, create, change, retry and delete subscriptions to topics of a running node.")
public final class SubscriptionCommand extends CmqCommand implements Runnable {

    private static final List<String> LISTS = List.of("filterTag", "bindingKey");
    private static final List<String> NAMES = List.of(
            "owner",
            "notifyStrategy",
            "notifyContentFormat",
            "deadLetterQueueName",
            "signatureKey",
            "ordered",
            "includeMetadata");
    private static final AttributeParser NEW = new AttributeParser("a subscription", NAMES, LISTS);
    private static final AttributeParser CHANGED = new AttributeParser(
            "a subscription",
            Stream.concat(Stream.of("endpoint"), NAMES.stream()).toList(),
            LISTS);
    private static final String ATTRIBUTES =
            "The user on whose permission it delivers: owner. Message filter: filterTags or bindingKeys, repeated for each"
                    + " value. For an HTTP endpoint also: retryPolicy (EXPONENTIAL_DECAY_RETRY, BACKOFF_RETRY), contentFormat (JSON,"
                    + " SIMPLIFIED, CLOUDEVENTS_BINARY, CLOUDEVENTS_STRUCTURED), deadLetterQueue and"
                    + " signatureKey (none removes either), ordered and includeMetadata (0 or 1)";

    private final ConfirmationPrompt consent;

    /** Creates the command with the options that all its subcommands share. */
    public SubscriptionCommand(CmqCommandSupport commands) {
        this(commands, ConfirmationPrompt.ofTerminal());
    }

    public SubscriptionCommand(CmqCommandSupport commands, ConfirmationPrompt consent) {
        super(commands);
        this.consent = consent;
    }

    @Override
    public void run() {
        throw usageError("missing subcommand for subscription: list, show, create, set, retry or delete");
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "List subscriptions with their endpoints and owners.")
    int list(
            @Parameters(
                            index = "0",
                            arity = "0..1",
                            paramLabel = "TOPIC",
                            description = "Topic name (default: all topics)")
                    @Nullable
                    String topic,
            @Parameters(
                            index = "1",
                            arity = "0..1",
                            paramLabel = "WORD",
                            description = "Show only subscriptions whose name contains this text")
                    @Nullable
                    String word,
            @Option(names = "--json", description = "Print a JSON array") boolean json) {
        return commands.run(spec, (client, out) -> {
            var rows = topic == null
                    ? PagedListAction.ALL_SUBSCRIPTIONS.all(client, Map.of())
                    : PagedListAction.SUBSCRIPTIONS.all(
                            client, Map.of("topicName", topic, "searchWord", word == null ? "" : word));
            var subscriptions = rows.stream().map(ResponseRow::members).toList();
            if (json) {
                JsonPrinter.print(out, subscriptions);
            } else {
                subscriptions.forEach(subscription -> out.println(line(subscription)));
            }
        });
    }

    private static String line(Map<String, Object> subscription) {
        var topic = subscription.containsKey("topicName") ? subscription.get("topicName") + "/" : "";
        var hold = subscription.containsKey("holdReason") ? "  held, because " + subscription.get("holdReason") : "";
        return "%-20s %s  %s%s"
                .formatted(
                        topic + subscription.get("subscriptionName"),
                        subscription.get("endpoint"),
                        subscription.containsKey("owner") ? "owner=" + subscription.get("owner") : "(no owner)",
                        hold);
    }

    @Command(
            name = "show",
            mixinStandardHelpOptions = true,
            description =
                    "Show a subscription's attributes, the number of messages not yet pushed, and the last error.")
    int show(
            @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic name") String topic,
            @Parameters(index = "1", paramLabel = "SUBSCRIPTION", description = "Subscription name")
                    String subscription,
            @Option(names = "--json", description = "Print a JSON object") boolean json) {
        return commands.run(spec, (client, out) -> {
            var members =
                    new LinkedHashMap<>(client.call("GetSubscriptionAttributes", nameParameters(topic, subscription))
                            .join()
                            .members());
            if (json) {
                JsonPrinter.print(out, members);
            } else {
                // CMQ returns the tags under two names, so drop one of them.
                members.remove("filterTags");
                AttributePrinter.print(commands.terminal(), out, members, name -> false);
            }
        });
    }

    @Command(
            name = "create",
            mixinStandardHelpOptions = true,
            description = "Subscribe a queue or an HTTP endpoint to a topic, and print the subscription's ID.")
    int create(
            @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic name") String topic,
            @Parameters(index = "1", paramLabel = "SUBSCRIPTION", description = "Subscription name")
                    String subscription,
            @Parameters(
                            index = "2",
                            paramLabel = "ENDPOINT",
                            description = "Queue name, or a URL that starts with http:// or https://")
                    String endpoint,
            @Parameters(index = "3..*", arity = "0..*", paramLabel = "NAME=VALUE", description = ATTRIBUTES) @Nullable
                    List<String> attributes) {
        var parameters = nameParameters(topic, subscription);
        parameters.putAll(NEW.parse(
                spec.subcommands().getOrDefault("create", spec.commandLine()),
                attributes == null ? List.of() : attributes));
        parameters.put("endpoint", endpoint);
        parameters.put("protocol", endpoint.contains("://") ? "http" : "queue");
        return commands.run(
                spec,
                (client, out) ->
                        out.println(client.call("Subscribe", parameters).join().text("subscriptionId")));
    }

    @Command(
            name = "set",
            mixinStandardHelpOptions = true,
            description =
                    "Change attributes of a subscription. The changes also apply to messages not yet" + " pushed.")
    int set(
            @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic name") String topic,
            @Parameters(index = "1", paramLabel = "SUBSCRIPTION", description = "Subscription name")
                    String subscription,
            @Parameters(
                            index = "2..*",
                            arity = "0..*",
                            paramLabel = "NAME=VALUE",
                            description = "Queue name or URL: endpoint. " + ATTRIBUTES)
                    @Nullable
                    List<String> attributes,
            @Option(
                            names = "--no-tags",
                            description = "Remove all filter tags, so that the subscription receives every message")
                    boolean noTags) {
        var command = spec.subcommands().getOrDefault("set", spec.commandLine());
        var changes = CHANGED.parse(command, attributes == null ? List.of() : attributes);
        if (changes.isEmpty() && !noTags) {
            throw new ParameterException(command, "Missing required parameter: 'NAME=VALUE'");
        }
        if (noTags && changes.keySet().stream().anyMatch(name -> name.startsWith("filterTag."))) {
            throw new ParameterException(command, "--no-tags and filterTags are mutually exclusive");
        }
        return commands.run(spec, (client, out) -> {
            var parameters = nameParameters(topic, subscription);
            if (!changes.isEmpty()) {
                parameters.putAll(changes);
                client.call("SetSubscriptionAttributes", parameters).join();
            }
            if (noTags) {
                client.call("ClearSubscriptionFilterTags", nameParameters(topic, subscription))
                        .join();
            }
        });
    }

    @Command(
            name = "retry",
            mixinStandardHelpOptions = true,
            description = "Push the waiting messages of an HTTP subscription now, instead of at their next retries.")
    int retry(
            @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic name") String topic,
            @Parameters(index = "1", paramLabel = "SUBSCRIPTION", description = "Subscription name")
                    String subscription) {
        return commands.run(
                spec,
                (client, out) -> client.call("RetrySubscription", nameParameters(topic, subscription))
                        .join());
    }

    @Command(
            name = "delete",
            mixinStandardHelpOptions = true,
            description = "Delete a subscription and the messages that it has not pushed yet.")
    int delete(
            @Parameters(index = "0", paramLabel = "TOPIC", description = "Topic name") String topic,
            @Parameters(index = "1", paramLabel = "SUBSCRIPTION", description = "Subscription name")
                    String subscription,
            @Mixin DeletionConfirmation confirmation) {
        return commands.run(spec, (client, out) -> {
            confirmation.require(
                    commands.terminal(), consent, "the subscription " + subscription + " and its pending messages");
            client.callAndWait("Unsubscribe", nameParameters(topic, subscription));
        });
    }

    private static Map<String, String> nameParameters(String topic, String subscription) {
        var parameters = new HashMap<String, String>();
        parameters.put("topicName", topic);
        parameters.put("subscriptionName", subscription);
        return parameters;
    }
}
