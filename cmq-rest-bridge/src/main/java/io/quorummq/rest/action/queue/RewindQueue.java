/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.RewindPreview;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.concurrent.CompletionStage;

/**
 * Replays the messages produced since a given time. With {@code dryRun=1}, which CMQ does not have, it only previews
 * the rewind.
 */
public final class RewindQueue implements Action {
    /** Later times overflow when they are converted to milliseconds. */
    private static final long SECONDS_MAX = Long.MAX_VALUE / 1000;

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var queue = queues.getExact(params.queueName("queueName"));
        var seconds = params.requiredLong("startConsumeTime");
        if (seconds < -SECONDS_MAX || seconds > SECONDS_MAX) {
            throw CmqError.REWIND_TIME.because("startConsumeTime", seconds, "a time in Unix seconds");
        }
        var since = Instant.ofEpochSecond(seconds);
        return params.longInteger("dryRun").orElse(0) == 0
                ? queue.rewind(since).thenApply(rewound -> Reply.done())
                : queue.previewRewind(since).thenApply(RewindQueue::members);
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toQueue(params);
    }

    private static Reply members(RewindPreview preview) {
        var members = new LinkedHashMap<String, Object>();
        members.put("msgCount", preview.messages());
        members.put("firstMsgTime", preview.first().map(Instant::getEpochSecond).orElse(0L));
        members.put("lastMsgTime", preview.last().map(Instant::getEpochSecond).orElse(0L));
        members.put("consumers", preview.consumers());
        return Reply.of(members);
    }

    @Override
    public boolean isAudited() {
        return true;
    }
}
