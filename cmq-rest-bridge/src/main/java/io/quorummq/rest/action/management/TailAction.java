/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.CmqException;
import io.quorummq.core.management.TailPage;
import io.quorummq.core.management.TailRequest;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A management API action that waits for the new messages of a queue or topic, and returns them without consuming them. */
interface TailAction extends Action {
    int LIMIT_DEFAULT = 100;
    int LIMIT_MAX = 1000;
    int WAIT_SECONDS_DEFAULT = 20;

    CompletableFuture<TailPage> tail(CmqQueueService queues, RequestParams params, TailRequest request);

    @Override
    default CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var whole = waitOf(params);
        var wait = whole.compareTo(caller.waited()) > 0 ? whole.minus(caller.waited()) : Duration.ZERO;
        var request = new TailRequest(
                params.text("cursor").orElse(""),
                params.text("selector").orElse(""),
                (int) params.within("limit", 1, LIMIT_MAX).orElse(LIMIT_DEFAULT),
                (int) params.within("bodyLength", 0, BrowseMessages.BODY_MAX).orElse(BrowseMessages.BODY_DEFAULT),
                wait);
        var next = tail(queues, params, request);
        if (!next.isDone()) {
            caller.registerWait(next, wait);
        }
        return next.thenApply(page -> new ResponseBuilder()
                .put(
                        "msgList",
                        page.messages().stream()
                                .map(message -> BrowseMessages.members(message, queues.tenant()))
                                .toList())
                .put("missed", page.missed())
                .flag("interrupted", page.isInterrupted())
                .put("nextCursor", page.cursor())
                .reply());
    }

    private static Duration waitOf(RequestParams params) {
        return Duration.ofSeconds(params.within("waitSeconds", 0, QueueAttribute.POLLING_WAIT.max())
                .orElse(WAIT_SECONDS_DEFAULT));
    }

    @Override
    default Optional<Duration> pollingTime(RequestParams params) {
        try {
            return Optional.of(waitOf(params));
        } catch (CmqException rejectedLater) {
            return Optional.empty();
        }
    }

    @Override
    default boolean isReadOnly() {
        return true;
    }
}
