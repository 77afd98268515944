/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.Inventory.ClientInfo;
import io.quorummq.core.management.QueueStatistics;
import io.quorummq.core.management.SearchResult;
import io.quorummq.core.message.DeadLetter;
import io.quorummq.rest.action.Reply;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Builds the JSON fields of a management API response, or of an object within one, in insertion order. */
final class ResponseBuilder {
    private final Map<String, Object> members = new LinkedHashMap<>();

    ResponseBuilder put(String name, Object value) {
        members.put(name, value);
        return this;
    }

    ResponseBuilder flag(String name, boolean isSo) {
        return put(name, isSo ? 1 : 0);
    }

    ResponseBuilder putEnum(String name, Enum<?> value) {
        return put(name, value.name().toLowerCase(Locale.ROOT));
    }

    ResponseBuilder counts(QueueStatistics counts) {
        return put("messages", counts.messages())
                .put("visible", counts.visible())
                .put("leased", counts.leased())
                .put("delayed", counts.delayed())
                .flag("counting", counts.isCounting())
                .put("consumers", counts.consumers())
                .put("oldestMillis", counts.oldest())
                .put("addedTotal", counts.added())
                .put("acknowledgedTotal", counts.acknowledged())
                .put("expiredTotal", counts.expired())
                .put("deadLetteredTotal", counts.deadLettered());
    }

    ResponseBuilder peer(ClientInfo peer) {
        return put("user", peer.user())
                .put("protocol", peer.protocol())
                .put("remoteAddress", peer.remoteAddress())
                .put("clientId", peer.clientId())
                .put("sinceMillis", peer.since());
    }

    ResponseBuilder cause(DeadLetter cause) {
        return put("sourceQueue", cause.sourceQueue()).put("reason", cause.reason());
    }

    ResponseBuilder progress(SearchResult<?> found) {
        return put("matches", found.matches())
                .put("examined", found.examined())
                .put("total", found.total())
                .put("nextCursor", found.cursor());
    }

    Map<String, Object> map() {
        return members;
    }

    Reply reply() {
        return Reply.of(members);
    }

    CompletionStage<Reply> completedReply() {
        return CompletableFuture.completedStage(reply());
    }
}
