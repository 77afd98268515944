/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.shard;

import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.remote.QueueReference;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.topic.SubscriptionName;
import io.quorummq.core.topic.TopicName;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import io.quorummq.rest.json.JsonValues;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** Lists this shard's dead-letter policies and subscriptions that deliver to the given queues. */
public final class ListReferences implements Action {
    private static final String LIST = "referenceList";

    public static Map<String, String> parameters(Set<QueueName> targets) {
        var parameters = new HashMap<String, String>();
        for (var target : targets) {
            parameters.put("queueName." + parameters.size(), target.value());
        }
        return parameters;
    }

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var targets = params.texts("queueName").stream()
                .map(name -> new QueueName(queues.tenant(), name))
                .collect(Collectors.toSet());
        var references = queues.references().localTo(targets).stream()
                .map(ListReferences::membersOf)
                .toList();
        return CompletableFuture.completedStage(Reply.of(LIST, references));
    }

    private static Map<String, String> membersOf(QueueReference reference) {
        var members = new HashMap<String, String>();
        members.put("kind", reference.kind().name());
        members.put("queueName", reference.target().value());
        members.put("referrer", reference.referrer());
        members.put("referrerId", reference.referrerId());
        reference.isVisible().ifPresent(visible -> members.put("visible", visible.toString()));
        reference.subscriber().ifPresent(subscriber -> {
            members.put("topicName", subscriber.topic().value());
            members.put("subscriptionName", subscriber.name().value());
        });
        return members;
    }

    /** Reads the members of a reply. */
    public static List<QueueReference> result(TenantName tenant, Map<String, Object> members) {
        return JsonValues.objects(members, LIST).stream()
                .map(reference -> new QueueReference(
                        QueueReference.Kind.valueOf(String.valueOf(reference.get("kind"))),
                        new QueueName(tenant, String.valueOf(reference.get("queueName"))),
                        String.valueOf(reference.get("referrer")),
                        String.valueOf(reference.get("referrerId")),
                        Optional.ofNullable(reference.get("visible")).map("true"::equals),
                        Optional.ofNullable(reference.get("topicName"))
                                .map(topic -> new QueueReference.Subscriber(
                                        new TopicName(tenant, topic.toString()),
                                        new SubscriptionName(String.valueOf(reference.get("subscriptionName")))))))
                .toList();
    }

    @Override
    public Route route(RequestParams params) {
        return Route.home();
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
