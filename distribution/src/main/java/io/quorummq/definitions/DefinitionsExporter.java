/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.PagedListAction;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.json.Json;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads the definitions of the queues, topics and other objects that the caller is permitted to see from a running
 * cluster.
 */
public final class DefinitionsExporter {
    private final CmqClient client;
    private final Definitions definitions = new Definitions();

    private DefinitionsExporter(CmqClient client) {
        this.client = client;
    }

    /** Exports the cluster's definitions together with the given users, including their keys if requested. */
    public static Definitions of(CmqClient client, List<Credential> users, boolean hasSecrets) {
        var export = new DefinitionsExporter(client);
        export.addQueues();
        PagedListAction.TOPICS.all(client, Map.of()).forEach(export::addTopic);
        users.stream()
                .sorted(Comparator.comparing(Credential::secretId))
                .forEach(user -> export.addUser(user, hasSecrets));
        return export.definitions;
    }

    private void addQueues() {
        for (var queue : PagedListAction.QUEUES.all(client, Map.of())) {
            if (queue.is("durable") && !queue.text("kind").equals("temporary")) {
                var members = new HashMap<>(queue.members());
                QueueImportPlanner.defaults(queue.text("queueName")).forEach(members::remove);
                if (queue.is("governed")) {
                    members.putAll(attributes(queue.text("queueName")));
                }
                definitions.put(Definition.of(DefinitionSection.QUEUES, members));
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
            definitions.put(Definition.of(DefinitionSection.TOPICS, named));
            return;
        }
        definitions.put(Definition.of(
                DefinitionSection.TOPICS,
                client.callAndWait("GetTopicAttributes", named).members()));
        for (var listed : PagedListAction.SUBSCRIPTIONS.all(client, named)) {
            var members = new HashMap<>(client.callAndWait(
                            "GetSubscriptionAttributes",
                            Map.of("topicName", name, "subscriptionName", listed.text("subscriptionName")))
                    .members());
            if ("http".equals(members.get("protocol"))) {
                members.putIfAbsent("deadLetterQueueName", Definition.NONE);
            }
            definitions.put(Definition.of(DefinitionSection.SUBSCRIPTIONS, members));
        }
    }

    private void addUser(Credential user, boolean hasSecrets) {
        var members = new HashMap<String, @Nullable Object>();
        members.put("secretId", user.secretId());
        // A user who was never assigned roles gets no roles member in the file, so that an import does not permanently
        // grant all permissions.
        var roles = user.roles();
        members.put("roles", roles == null ? null : List.copyOf(roles));
        user.near().ifPresent(near -> members.put("near", near));
        if (hasSecrets) {
            members.put("secretKey", user.secretKey());
            members.put("olderKey", user.olderKey());
        }
        definitions.put(Definition.of(DefinitionSection.USERS, members));
    }
}
