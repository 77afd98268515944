/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.DeadLetterMembers;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.RetryPolicyMembers;
import io.quorummq.rest.action.RevisionMember;
import io.quorummq.rest.action.Route;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Returns a queue's attributes and the number of its messages in each state. */
public final class GetQueueAttributes implements Action {
    /** CMQ's default quotas, which are reported if the queue has none but are not enforced. */
    private static final int BYTES_PER_SECOND = 52_428_800;

    private static final int REQUESTS_PER_SECOND = 5000;

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var queue = queues.getToShow(params.queueName("queueName"));
        var counts = queue.counts();
        var members = AttributeParams.members(queue);
        members.put("activeMsgNum", counts.active());
        members.put("inactiveMsgNum", counts.leased());
        members.put("delayMsgNum", counts.delayed());
        // CMQ's documentation and its SDKs spell this member in two ways.
        members.put("rewindMsgNum", counts.rewindable());
        members.put("rewindmsgNum", counts.rewindable());
        members.put("minMsgTime", counts.oldest().map(Instant::getEpochSecond).orElse(0L));
        // CMQ has no such member, but the published SDKs ignore unknown ones.
        members.put(
                "nextDelayedTime",
                counts.nextDelayed().map(Instant::getEpochSecond).orElse(0L));
        DeadLetterMembers.add(counts.deadLetter(), queue, members);
        members.put("Bps", members.getOrDefault(QueueAttribute.MAX_BYTES.parameter(), BYTES_PER_SECOND));
        members.put("qps", members.getOrDefault(QueueAttribute.MAX_REQUESTS.parameter(), REQUESTS_PER_SECOND));
        queue.halfMessageCount().ifPresent(count -> members.put("halfMsgNum", count));
        if (members.containsKey(QueueAttribute.ORDERED_GROUPS.parameter()) || counts.heldBack() > 0) {
            members.put("heldBackMsgNum", counts.heldBack());
            members.put("readAheadBlocked", counts.isReadAheadBlocked() ? 1 : 0);
        }
        if (counts.isPaused()) {
            members.put("paused", 1);
        }
        if (counts.isCounting()) {
            members.put("counting", 1);
        }
        queue.qualified().ifPresent(found -> members.put("address", found.relativeAddress()));
        queues.visibleShard().ifPresent(shard -> members.put("shard", shard));
        if (queues.isNativeRequest()) {
            RetryPolicyMembers.of(queues, queue.queue().name().value())
                    .ifPresent(policy -> members.put(RetryPolicyMembers.NAME, policy));
        }
        members.putAll(RevisionMember.of(queues, queue.revision()));
        members.put("createUin", 0);
        members.put("tags", List.of());
        return CompletableFuture.completedStage(Reply.of(members));
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toQueue(params);
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }

    @Override
    public CmqError failure() {
        return CmqError.GET_ATTRIBUTES_FAILED;
    }
}
