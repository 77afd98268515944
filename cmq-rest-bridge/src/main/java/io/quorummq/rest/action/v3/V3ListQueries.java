/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.v3;

import io.quorummq.core.CmqError;
import io.quorummq.core.Page;
import io.quorummq.core.message.NameRules;
import io.quorummq.core.topic.SubscriptionTarget;
import io.quorummq.rest.action.ListMerger;
import io.quorummq.rest.action.Pagination;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.ReplyMerger;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.json.JsonValues;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Filters and paginates the lists that the actions of Tencent Cloud API 3.0 return, and builds their responses. */
record V3ListQueries(V3ModelMapper models, RequestParams params) {
    private static final int FILTERS_MAX = 10;
    private static final String TOTAL = "TotalCount";

    Reply queues(String list) {
        var reply = listByName(
                "queueName",
                () -> models.queues().visibleQueues(true).stream()
                        .map(queue -> queue.name().value()),
                list,
                models::unlinkedQueue);
        return params.window().isPresent() ? reply : linked(reply, list);
    }

    /** Merges the queues of all shards. Only the resulting page is linked, because that involves every shard again. */
    CompletionStage<Reply> mergeQueues(String list, ReplyMerger.Shards shards) {
        return merge(list, "queueName", "QueueName", shards)
                .thenCompose(page ->
                        models.queues().remote().retrying(() -> CompletableFuture.completedStage(linked(page, list))));
    }

    private Reply linked(Reply page, String list) {
        var members = new HashMap<>(page.members());
        members.put(list, models.linked(JsonValues.objects(members, list)));
        return Reply.of(members);
    }

    /**
     * Merges a list of all shards.
     *
     * @param searched the parameter with the search word
     * @param name the member by which the list is ordered
     */
    CompletionStage<Reply> merge(String list, String searched, String name, ReplyMerger.Shards shards) {
        var query = query(searched);
        return new ListMerger(list, TOTAL, ListMerger.byName(name), query.offset(), query.limit()).merge(shards);
    }

    Reply topics(String list) {
        return listByName(
                "topicName",
                () -> models.queues().topics().visibleTopics(true).stream()
                        .map(topic -> topic.name().value()),
                list,
                models::topic);
    }

    Reply deadLetterSources() {
        return reply(
                models.queues().deadLetterSources(params.queueName("deadLetterQueueName"), query("sourceQueueName")),
                "QueueSet",
                V3ModelMapper::source);
    }

    /** Lists the subscriptions of a topic, or the subscriptions that deliver to a queue. */
    Reply subscriptions() {
        var topics = models.queues().topics();
        var isOfQueue = params.oneOf("queryType", "topic", "queue").equals("queue");
        var queue = isOfQueue ? models.queues().nameToShow(params.queueName("queueName")) : null;
        var isWanted = filters("subscriptionName");
        var all = (isOfQueue ? topics.visibleTopics(true) : List.of(topics.get(params.topicName())))
                .stream()
                        .flatMap(topic -> topics.subscriptions(topic).stream())
                        .filter(one -> (queue == null
                                        || (one.target() instanceof SubscriptionTarget.QueueTarget target
                                                && target.queue().equals(queue)))
                                && isWanted.test(one.name().value()))
                        .toList();
        return reply(
                query("subscriptionName").of(all, one -> one.name().value()), "SubscriptionSet", models::subscription);
    }

    /**
     * Lists queues or topics by name. The older API version matches the name parameter exactly, whereas the newer one
     * matches a substring. An extended name is listed only if the request spells it out or asks for all names.
     */
    private Reply listByName(
            String parameter,
            Supplier<Stream<String>> names,
            String list,
            Function<String, Map<String, Object>> model) {
        var exact = params.texts(models.version() == V3ApiVersion.CMQ ? parameter : parameter + "List");
        var allNames = Pagination.allNames(params);
        var isWanted = filters(parameter);
        var filters = new HashMap<>(params.all());
        filters.keySet().removeIf(key -> !key.equals("tagKey") && !key.startsWith("filters."));
        var cache = models.queues().lists(false).within(List.of(parameter, exact, allNames, filters));
        Supplier<List<String>> all = () -> names.get()
                .filter(name -> exact.isEmpty()
                        ? allNames || NameRules.isCmqName(name)
                        : exact.stream().anyMatch(wanted -> NameRules.match(wanted, name)))
                .filter(isWanted)
                .toList();
        var page = query(parameter).of(cache, all, Function.identity());
        // The samples of a merged list are only compared.
        return params.window().filter(window -> window.stride() > 1).isPresent()
                ? reply(page, list, name -> V3ModelMapper.pick(Map.of(parameter, name), parameter))
                : reply(page, list, model);
    }

    /**
     * Returns a predicate on names for the request's filters. QuorumMQ has no resource tags, so a filter on anything
     * other than the name matches nothing.
     */
    private Predicate<String> filters(String parameter) {
        Predicate<String> all = name -> params.text("tagKey").isEmpty();
        for (var i = 0; params.text("filters." + i + ".Name").isPresent(); i++) {
            if (i == FILTERS_MAX) {
                throw CmqError.BATCH_SIZE.because("Filters", "more than " + i, "at most " + FILTERS_MAX);
            }
            var words = params.required("filters." + i + ".Name").equalsIgnoreCase(parameter)
                    ? params.array("filters." + i + ".Values", FILTERS_MAX)
                    : List.<String>of();
            all = all.and(name -> words.stream()
                    .anyMatch(word -> name.toLowerCase(Locale.ROOT).contains(word.toLowerCase(Locale.ROOT))));
        }
        return all;
    }

    private Page.Query query(String searched) {
        var query = Page.Query.of(params.text(searched).orElse(""), params.integer("offset"), params.integer("limit"));
        return new Page.Query(query.searchWord(), query.offset(), query.limit(), query.after(), params.window());
    }

    private static <T> Reply reply(Page<T> page, String list, Function<T, Map<String, Object>> model) {
        return Reply.of(Map.of(
                TOTAL, page.total(), list, page.items().stream().map(model).toList()));
    }
}
