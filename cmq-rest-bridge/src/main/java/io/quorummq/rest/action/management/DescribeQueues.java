/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.Page;
import io.quorummq.core.management.Inventory;
import io.quorummq.core.management.Inventory.QueueSummary;
import io.quorummq.core.management.QueueBalance;
import io.quorummq.core.management.QueueDefinition;
import io.quorummq.core.management.QueueStatistics;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.ListMerger;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.RetryPolicyMembers;
import io.quorummq.rest.action.Route;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/** Lists all queues with their counts, including subscriptions and other queues that CMQ actions cannot use. */
public final class DescribeQueues implements Action {

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var inventory = queues.inventory();
        var listing = ListRequest.of(params, inventory);
        var measure = sortKey(params, listing.now());
        var name = params.text("queueName");
        var topic = params.text("topicName");
        var order = Comparator.<QueueSummary>comparingLong(queue -> -measure.applyAsLong(queue.counts()));
        // The inventory is ordered by address, and the address of a temporary queue lacks the tenant's prefix.
        var isMerged = params.window().isPresent();
        Supplier<List<QueueSummary>> matches = () -> {
            var all = name.map(inventory::queuesNamed).orElseGet(inventory::queues).stream()
                    .filter(queue -> topic.isEmpty() || isOfTopic(queue.definition(), topic.get()))
                    .sorted(isMerged ? order.thenComparing(QueueSummary::name, String.CASE_INSENSITIVE_ORDER) : order)
                    .toList();
            return listing.matches(all, QueueSummary::name);
        };
        Page<QueueSummary> page;
        // Any other order depends on the present counts of all queues, so it cannot be kept.
        if (name.isEmpty() && sort(params).equals("name")) {
            var key = List.of("DescribeQueues", listing.searchWord(), topic, isMerged);
            var listed = queues.lists(true).get(key, () -> identities(matches.get()));
            page = withPresentCounts(listing.pageOf(listed), inventory);
        } else {
            page = listing.pageOf(matches.get());
        }
        var allowed = new AllowedMember(queues, params);
        var shard = queues.visibleShard();
        var configured = ListRequest.configuredNames(params, inventory);
        var withBalance = params.flag("withBalance").orElse(0) == 1;
        var withSize = params.flag("withSize").orElse(0) == 1;
        var withDependents = name.isPresent() && params.flag("withDependents").orElse(0) == 1;
        return listing.response("queueList", page, queue -> {
                    var members = allowed.ofQueue(members(queue), queue.name());
                    if (withBalance) {
                        inventory.balance(queue.name()).ifPresent(balance -> members.put("balance", members(balance)));
                    }
                    if (withDependents) {
                        DependentMembers.add(queues, queue.name(), members);
                    }
                    if (withSize) {
                        inventory.storedBytes(queue.name()).ifPresent(bytes -> members.put("storedBytes", bytes));
                    }
                    name.flatMap(named -> RetryPolicyMembers.of(queues, named))
                            .ifPresent(policy -> members.put(RetryPolicyMembers.NAME, policy));
                    configured.ifPresent(names -> members.flag("configured", isAmong(names, queue.definition())));
                    return shard.isPresent() ? members.put("shard", shard.get()) : members;
                })
                .completedReply();
    }

    /** A subscription is not configured merely because its topic is. */
    private static boolean isAmong(Set<String> names, QueueDefinition queue) {
        return names.contains(queue.name()) || (!isOfTopic(queue, queue.address()) && names.contains(queue.address()));
    }

    /** The name and the address of a queue, because a name of a tenant can stand for queues on two addresses. */
    private record Identity(String name, String address) {}

    private static List<Identity> identities(List<QueueSummary> queues) {
        return queues.stream()
                .map(queue -> new Identity(queue.name(), queue.definition().address()))
                .toList();
    }

    private static Page<QueueSummary> withPresentCounts(Page<Identity> page, Inventory inventory) {
        return new Page<>(
                page.total(),
                page.items().stream()
                        .flatMap(listed -> inventory.queuesNamed(listed.name()).stream()
                                .filter(queue -> queue.definition().address().equals(listed.address()))
                                .limit(1))
                        .toList());
    }

    @Override
    public Route route(RequestParams params) {
        if (params.text("queueName").isPresent()) {
            return Route.toAnyQueue(params);
        }
        return params.text("topicName").isPresent()
                ? Route.toTopic(params)
                : ListRequest.merged(params, "queueList", () -> mergedOrder(params));
    }

    /** Returns the sort key. Queues are sorted by it in descending order, and by name if it is equal. */
    private static ToLongFunction<QueueStatistics> sortKey(RequestParams params, long now) {
        return switch (sort(params)) {
            case "messages" -> QueueStatistics::messages;
            case "oldest" -> counts -> counts.age(now);
            case "consumers" -> QueueStatistics::consumers;
            case "deadLettered" -> QueueStatistics::deadLettered;
            default -> counts -> 0;
        };
    }

    /** Returns the order of {@link #sortKey} for the members of queues. */
    private static Comparator<Map<String, Object>> mergedOrder(RequestParams params) {
        Comparator<Map<String, Object>> first = switch (sort(params)) {
            case "messages" -> ListMerger.byNumber("messages").reversed();
            case "oldest" ->
                Comparator.<Map<String, Object>, Boolean>comparing(
                                queue -> ListMerger.number(queue, "oldestMillis") == 0)
                        .thenComparing(ListMerger.byNumber("oldestMillis"));
            case "consumers" -> ListMerger.byNumber("consumers").reversed();
            case "deadLettered" -> ListMerger.byNumber("deadLetteredTotal").reversed();
            default -> ListMerger.byName("queueName");
        };
        return first.thenComparing(ListMerger.byName("queueName"));
    }

    private static String sort(RequestParams params) {
        return params.oneOf("sort", "name", "messages", "oldest", "consumers", "deadLettered");
    }

    private static boolean isOfTopic(QueueDefinition queue, String topic) {
        return queue.kind() != QueueDefinition.Kind.QUEUE && queue.address().equals(topic);
    }

    private static ResponseBuilder members(QueueSummary summary) {
        var queue = summary.definition();
        var delivery = summary.delivery();
        return new ResponseBuilder()
                .put("queueName", queue.name())
                .put("address", queue.address())
                .putEnum("kind", queue.kind())
                .put("queueId", summary.id())
                .flag("governed", summary.isGoverned())
                .flag("durable", summary.isDurable())
                .put("filter", queue.filter())
                .put("lastValueKey", queue.lastValueKey())
                .flag("nonDestructive", queue.isNonDestructive())
                .flag("exclusive", queue.isExclusive())
                .put("maxConsumers", queue.maxConsumers())
                .counts(summary.counts())
                .flag("paused", delivery.isPaused())
                .put("ackTimeoutSeconds", delivery.ackTimeoutSeconds())
                .put("stuckConsumers", delivery.stuckConsumers())
                .put("unacknowledgedSinceMillis", delivery.unacknowledgedSince());
    }

    private static Map<String, Object> members(QueueBalance balance) {
        var left = balance.left().entrySet().stream()
                .map(end -> new ResponseBuilder()
                        .put("reason", end.getKey().label())
                        .put("description", end.getKey().description())
                        .flag("dropped", end.getKey().isDrop())
                        .put("count", end.getValue())
                        .map())
                .toList();
        return new ResponseBuilder()
                .put("initial", balance.initial())
                .put("entered", balance.entered())
                .put("left", left)
                .put("held", balance.held())
                .put("difference", balance.missing())
                .map();
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
