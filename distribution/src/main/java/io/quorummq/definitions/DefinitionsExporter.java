/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.PagedListAction;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.core.json.Json;
import io.quorummq.core.topic.WebhookUrls;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the definitions of the queues, topics and other objects that the caller is permitted to see from a running
 * cluster.
 */
public final class DefinitionsExporter {
    private static final String MQTT_STATE_PREFIX = "$sys.mqtt.";
    private static final Map<String, String> WITH_CONFIGURED = Map.of("withConfigured", "1");

    private final CmqClient client;
    private final boolean hasSecrets;
    private final Predicate<String> namesOwner;
    private final Definitions definitions = new Definitions();
    private final Set<String> withNonDurableSubscribers = new HashSet<>();

    private DefinitionsExporter(CmqClient client, boolean hasSecrets, Predicate<String> namesOwner) {
        this.namesOwner = namesOwner;
        this.client = client;
        this.hasSecrets = hasSecrets;
    }

    /** Works like {@link #of} for every tenant. */
    public static Definitions ofAllTenants(CmqClient client, @Nullable List<User> users, boolean hasSecrets) {
        var all = new Definitions();
        var isExported = isAmong(users);
        for (var tenant : tenants(client)) {
            var own = users == null
                    ? null
                    : users.stream()
                            .filter(user -> user.tenant().equals(tenant.name()))
                            .toList();
            all.put(
                    tenant,
                    read(new DefinitionsExporter(client.actingFor(tenant.name()), hasSecrets, isExported), own));
        }
        return all;
    }

    /** Returns the tenants with all of their limits, including those that are not set. */
    static List<Definition> tenants(CmqClient client) {
        if (!client.actingFor(null)
                .callAndWait("DescribeTenants", Map.of("limit", "1"))
                .is("allTenants")) {
            throw new IllegalStateException(
                    "the definitions of all tenants require an operator's credential, and a leader of this version");
        }
        return PagedListAction.TENANTS.all(client, Map.of()).stream()
                .map(row -> Definition.of(DefinitionSection.TENANTS, row.members())
                        .withDefaults(TenantImportPlanner.NO_LIMITS))
                .toList();
    }

    /**
     * Exports the objects of the tenant for which the client acts.
     *
     * @param users the tenant's users, or null to leave out their list
     * @param hasSecrets whether to include the keys of the users and the full URLs of webhooks
     */
    public static Definitions of(CmqClient client, @Nullable List<User> users, boolean hasSecrets) {
        return read(new DefinitionsExporter(client, hasSecrets, isAmong(users)), users);
    }

    private static Predicate<String> isAmong(@Nullable List<User> users) {
        return users == null ? id -> false : users.stream().map(User::secretId).collect(Collectors.toSet())::contains;
    }

    /** Returns what an import compares its file with. */
    static Definitions present(CmqClient client) {
        return read(new DefinitionsExporter(client, true, id -> true), null);
    }

    private static Definitions read(DefinitionsExporter export, @Nullable List<User> users) {
        Stream.of(DefinitionSection.QUEUES, DefinitionSection.TOPICS, DefinitionSection.SUBSCRIPTIONS)
                .forEach(export.definitions::open);
        export.addQueues();
        PagedListAction.TOPICS.all(export.client, WITH_CONFIGURED).forEach(export::addTopic);
        if (users != null) {
            export.definitions.open(DefinitionSection.USERS);
            users.stream().sorted(Comparator.comparing(User::secretId)).forEach(export::addUser);
        }
        return export.definitions;
    }

    private void addQueues() {
        for (var queue : PagedListAction.QUEUES.all(client, WITH_CONFIGURED)) {
            if (queue.is("durable") && !queue.text("kind").equals("temporary")) {
                var members = new HashMap<>(queue.members());
                QueueImportPlanner.defaults(queue.text("queueName")).forEach(members::remove);
                if (queue.text("kind").equals("subscription")) {
                    // An import requires the topic even if the subscription is named after it.
                    members.put("address", queue.text("address"));
                }
                if (queue.is("governed")) {
                    members.putAll(attributes(queue.text("queueName")));
                }
                var isMqttState = queue.text("queueName").startsWith(MQTT_STATE_PREFIX);
                definitions.put(
                        Definition.of(DefinitionSection.QUEUES, members),
                        isMqttState ? new Usage(queue.number("messages"), Usage.Owner.BROKER) : Usage.of(queue));
            } else if (!queue.text("kind").equals("queue")) {
                withNonDurableSubscribers.add(queue.text("address"));
            }
        }
    }

    private Map<String, Object> attributes(String queue) {
        var described = client.queueAttributes(queue).join();
        var members = new HashMap<>(described.members());
        members.replaceAll((name, value) -> described.isUnlimited(name) ? Definition.NONE : value);
        if (members.putIfAbsent(DefinitionSection.POLICY, Definition.NONE) instanceof String text) {
            // CMQ refers to the dead-letter queue by its ID, which differs between clusters, so export its name
            // instead.
            var policy = Json.parse(text.getBytes(UTF_8));
            policy.computeIfPresent(
                    QueueImportPlanner.DEAD_LETTER_QUEUE, (name, id) -> members.getOrDefault("deadLetterTarget", id));
            members.put(DefinitionSection.POLICY, policy);
        }
        return members;
    }

    private void addTopic(ResponseRow topic) {
        var name = topic.text("topicName");
        var named = Map.of("topicName", name);
        if (topic.text("topicId").isEmpty()) {
            definitions.put(Definition.of(DefinitionSection.TOPICS, named), new Usage(0, Usage.Owner.BROKER));
            return;
        }
        var owner = Usage.of(topic).owner();
        var isSubscribed = owner == Usage.Owner.DEFINITIONS && withNonDurableSubscribers.contains(name);
        definitions.put(
                Definition.of(
                        DefinitionSection.TOPICS,
                        client.callAndWait("GetTopicAttributes", named).members()),
                new Usage(0, isSubscribed ? Usage.Owner.SUBSCRIBER : owner));
        for (var listed : PagedListAction.SUBSCRIPTIONS.all(client, named)) {
            var members = new HashMap<>(client.callAndWait(
                            "GetSubscriptionAttributes",
                            Map.of("topicName", name, "subscriptionName", listed.text("subscriptionName")))
                    .members());
            if ("http".equals(members.get("protocol"))) {
                members.putIfAbsent("deadLetterQueueName", Definition.NONE);
                if (!hasSecrets) {
                    members.computeIfPresent("endpoint", (member, url) -> WebhookUrls.masked(url.toString()));
                }
            }
            // Another cluster may lack a user who is not in the file. A held subscription must stay held there.
            if (!namesOwner.test(String.valueOf(members.get("owner"))) && !members.containsKey("holdReason")) {
                members.remove("owner");
            }
            definitions.put(
                    Definition.of(DefinitionSection.SUBSCRIPTIONS, members),
                    new Usage(new ResponseRow(members).number("msgCount"), Usage.Owner.DEFINITIONS));
        }
    }

    private void addUser(User user) {
        var members = new HashMap<String, @Nullable Object>();
        members.put("secretId", user.secretId());
        members.put("roles", user.roles());
        user.near().ifPresent(near -> members.put("near", near));
        if (hasSecrets) {
            members.put("secretKey", user.keys().get(0));
            members.put("olderKey", user.hasOlderKey() ? user.keys().get(1) : null);
        }
        definitions.put(Definition.of(DefinitionSection.USERS, members));
    }
}
