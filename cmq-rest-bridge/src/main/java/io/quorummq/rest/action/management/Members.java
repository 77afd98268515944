/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.Counts;
import io.quorummq.core.management.Inventory.Peer;
import io.quorummq.core.message.DeadLetter;
import io.quorummq.rest.action.Reply;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Builds the members of a response, or of an object within one, in insertion order. */
final class Members {
    private final Map<String, Object> members = new LinkedHashMap<>();

    Members put(String name, Object value) {
        members.put(name, value);
        return this;
    }

    Members flag(String name, boolean isSo) {
        return put(name, isSo ? 1 : 0);
    }

    Members word(String name, Enum<?> value) {
        return put(name, value.name().toLowerCase(Locale.ROOT));
    }

    Members counts(Counts counts) {
        return put("messages", counts.messages())
                .put("visible", counts.visible())
                .put("leased", counts.leased())
                .put("delayed", counts.delayed())
                .put("consumers", counts.consumers())
                .put("oldestMillis", counts.oldest())
                .put("addedTotal", counts.added())
                .put("acknowledgedTotal", counts.acknowledged())
                .put("expiredTotal", counts.expired())
                .put("deadLetteredTotal", counts.deadLettered());
    }

    Members peer(Peer peer) {
        return put("user", peer.user())
                .put("protocol", peer.protocol())
                .put("remoteAddress", peer.remoteAddress())
                .put("clientId", peer.clientId())
                .put("sinceMillis", peer.since());
    }

    Members cause(DeadLetter cause) {
        return put("sourceQueue", cause.sourceQueue()).put("reason", cause.reason());
    }

    Map<String, Object> map() {
        return members;
    }

    Reply reply() {
        return Reply.of(members);
    }

    CompletionStage<Reply> answer() {
        return CompletableFuture.completedStage(reply());
    }
}
