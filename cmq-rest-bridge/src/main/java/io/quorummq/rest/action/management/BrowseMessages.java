/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.BrowsedMessage;
import io.quorummq.core.management.Search;
import io.quorummq.core.message.DeadLetterEvent;
import io.quorummq.core.message.PropertyType;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.DeadLetterMembers;
import io.quorummq.rest.action.MetadataMembers;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** The management API action that lists messages of a queue without consuming or changing them. */
public final class BrowseMessages implements Action {
    private static final int OFFSET_MAX = 10_000;
    private static final int LIMIT_DEFAULT = 20;
    private static final int LIMIT_MAX = 100;
    static final int BODY_DEFAULT = 4096;
    static final int BODY_MAX = 65_536;

    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var search = new Search(
                MoveParams.selection(params),
                params.text("cursor").orElse(""),
                (int) params.within("offset", 0, OFFSET_MAX).orElse(0),
                (int) params.within("limit", 0, LIMIT_MAX).orElse(LIMIT_DEFAULT));
        var bodyLength = (int) params.within("bodyLength", 0, BODY_MAX).orElse(BODY_DEFAULT);
        return queues.management()
                .browse(params.required("queueName"), search, bodyLength)
                .thenApply(found -> new ResponseBuilder()
                        .put(
                                "msgList",
                                found.messages().stream()
                                        .map(message -> members(message, queues.tenant()))
                                        .toList())
                        .flag("more", found.hasMore())
                        .progress(found)
                        .reply());
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toAnyQueue(params);
    }

    static Map<String, Object> members(BrowsedMessage message, TenantName tenant) {
        var members = new ResponseBuilder()
                .put("msgId", message.id().toString())
                .put("originId", message.originId().toString())
                .put("state", message.state().label())
                .put("sentId", message.sentId())
                .put("enqueuedMillis", message.enqueued())
                .put("attempts", message.attempts())
                .put("size", message.size())
                .put("headers", message.headers())
                .put("properties", message.properties())
                .put("body", message.body().text())
                .put("bodyEncoding", message.body().isBase64() ? "base64" : "text")
                .flag("bodyCut", message.body().isCut())
                .put(
                        "history",
                        message.history().stream().map(BrowseMessages::members).toList());
        message.deadLetter().ifPresent(letter -> DeadLetterMembers.addFailure(letter, members.cause(letter)::put));
        if (message.dueMillis() > 0) {
            members.put("dueMillis", message.dueMillis());
        }
        Optional.ofNullable(message.headers().get("editedBy")).ifPresent(user -> members.put("editedBy", user));
        addMetadata(message, tenant, members);
        return members.map();
    }

    /** Adds the members of a receive. All values in {@code properties} are strings, so every other type is listed. */
    private static void addMetadata(BrowsedMessage message, TenantName tenant, ResponseBuilder members) {
        var received = new LinkedHashMap<String, Object>();
        MetadataMembers.add(message.metadata(), tenant, received);
        received.keySet().removeAll(Set.of("properties", "propertyTypes"));
        received.forEach(members::put);
        var types = new LinkedHashMap<String, Object>();
        message.metadata().properties().forEach((name, value) -> {
            if (value.type() != PropertyType.STRING && message.properties().containsKey(name)) {
                types.put(name, value.type().label());
            }
        });
        if (!types.isEmpty()) {
            members.put("propertyTypes", types);
        }
    }

    private static Map<String, Object> members(DeadLetterEvent event) {
        return new ResponseBuilder()
                .put("timeMillis", event.time())
                .put("queueName", event.cause().sourceQueue())
                .put("reason", event.cause().reason())
                .put("attempts", event.attempts())
                .map();
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
