/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.sqs;

import io.quorummq.core.Page;
import io.quorummq.core.remote.QueueReference;
import io.quorummq.rest.action.ListMerger;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.ReplyMerger;
import io.quorummq.rest.json.JsonValues;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lists queues in pages. A page's token is the last name on it, so changes between two pages skip no other queue. */
final class QueueLists {
    private static final int PAGE_MAX = 1000;
    private static final String MAX = "MaxResults";
    private static final String NAMES = "queueList";
    private static final String SOURCES = "queueUrls";
    private static final String TOTAL = "totalCount";

    private QueueLists() {}

    /** Returns the page, or this shard's part of it if the tenant has several. */
    static CompletionStage<Reply> queues(SqsCall call) {
        var prefix = call.input().text("QueueNamePrefix").orElse("");
        var matching = call.queues().visibleQueues(true).stream()
                .map(queue -> queue.name().value())
                .filter(name -> name.startsWith(prefix))
                .toList();
        var names = Page.following(after(call), matching, name -> name);
        var part = call.params().window();
        if (part.isPresent()) {
            return SqsCall.reply(Map.of(
                    TOTAL,
                    names.size(),
                    NAMES,
                    part.get().of(names).stream()
                            .map(name -> Map.of(SqsCall.QUEUE, name))
                            .toList()));
        }
        return CompletableFuture.completedStage(
                page(call, "QueueUrls", new Page<>(names.size(), window(call).of(names))));
    }

    static CompletionStage<Reply> merge(SqsCall call, ReplyMerger.Shards shards) {
        return new ListMerger(
                        NAMES,
                        TOTAL,
                        ListMerger.byKey(SqsCall.QUEUE),
                        0,
                        window(call).limit())
                .merge(shards)
                .thenApply(merged -> {
                    var names = JsonValues.objects(merged.members(), NAMES).stream()
                            .map(item -> String.valueOf(item.get(SqsCall.QUEUE)))
                            .toList();
                    return page(call, "QueueUrls", new Page<>((int) ListMerger.number(merged.members(), TOTAL), names));
                });
    }

    static CompletionStage<Reply> deadLetterSources(SqsCall call) {
        var query = new Page.Query("", 0, 1, Optional.of(after(call)), Optional.of(window(call)));
        var sources = call.queues().deadLetterSources(call.queueName(), query).map(QueueReference::referrer);
        return CompletableFuture.completedStage(page(call, SOURCES, sources));
    }

    private static Page.Window window(SqsCall call) {
        return new Page.Window(0, call.input().within(MAX, 1, PAGE_MAX).orElse(PAGE_MAX));
    }

    private static String after(SqsCall call) {
        var token = call.input().text("NextToken").orElse("");
        try {
            return new String(Base64.getUrlDecoder().decode(token), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException notBase64) {
            throw SqsError.INVALID_PARAMETER_VALUE.because("NextToken", token, "the token of the previous page");
        }
    }

    /** SQS leaves out an empty list of queues, but not one of sources, and has a token only for a request with a page size. */
    private static Reply page(SqsCall call, String member, Page<String> page) {
        var members = new LinkedHashMap<String, Object>();
        if (!page.items().isEmpty() || member.equals(SOURCES)) {
            members.put(member, page.items().stream().map(call.names()::url).toList());
        }
        if (page.total() > page.items().size()
                && call.input().within(MAX, 1, PAGE_MAX).isPresent()) {
            members.put(
                    "NextToken",
                    Base64.getUrlEncoder().encodeToString(page.items().getLast().getBytes(StandardCharsets.UTF_8)));
        }
        return Reply.of(members);
    }
}
