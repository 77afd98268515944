/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.management.MessageMove;
import io.quorummq.core.management.MessageSelection;
import io.quorummq.core.management.MessageSelection.TimeRange;
import io.quorummq.core.management.MessageState;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.rest.action.EditParams;
import io.quorummq.rest.action.RequestParams;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Parses the parameters of the management API requests that move or discard messages, and formats the progress of those
 * background jobs for responses.
 */
final class MoveParams {
    private static final int IDS_MAX = 100;
    private static final int TEXT_LENGTH_MAX = 4096;
    private static final int RATE_DEFAULT = 1000;
    private static final int RATE_MAX = 100_000;

    private MoveParams() {}

    static MessageSelection selection(RequestParams params) {
        return new MessageSelection(
                ids(params),
                isExact(params),
                params.text("state")
                        .map(labels -> MessageState.parse("state", labels))
                        .orElse(Set.of()),
                params.text("sourceQueue").orElse(""),
                params.text("reason").orElse(""),
                params.text("selector").orElse(""),
                text(params),
                new TimeRange(
                        params.within("fromMillis", 0, Long.MAX_VALUE).orElse(0),
                        params.within("untilMillis", 0, Long.MAX_VALUE).orElse(Long.MAX_VALUE)),
                "",
                TenantName.DEFAULT);
    }

    static boolean isExact(RequestParams params) {
        return params.within("exact", 0, 1).orElse(0) == 1;
    }

    private static String text(RequestParams params) {
        var text = params.text("text").orElse("");
        if (text.length() > TEXT_LENGTH_MAX) {
            throw CmqError.OUT_OF_RANGE.because("text", text, "up to " + TEXT_LENGTH_MAX + " characters");
        }
        return text;
    }

    static Set<Long> ids(RequestParams params) {
        var ids = params.texts("msgId");
        if (ids.size() > IDS_MAX) {
            throw CmqError.BATCH_SIZE.because("msgId", ids.size(), "1 to " + IDS_MAX);
        }
        return ids.stream().map(MoveParams::id).collect(Collectors.toSet());
    }

    static long id(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw CmqError.WRONG_TYPE.because("msgId", text, "a numeric message ID");
        }
    }

    static MessageMove.Request request(RequestParams params, MessageMove.Kind kind, String target) {
        // Rejects an empty ID, because a script with an unset variable would otherwise select all messages.
        params.all().keySet().stream()
                .filter(name -> name.startsWith("msgId") && params.isEmpty(name))
                .findAny()
                .ifPresent(name -> {
                    throw CmqError.WRONG_TYPE.because(name, "", "a numeric message ID");
                });
        if (params.isEmpty("text")) {
            throw CmqError.WRONG_TYPE.because("text", "", "a text that is not empty");
        }
        return new MessageMove.Request(
                kind,
                params.required("queueName"),
                selection(params),
                target,
                params.within("maxMessages", 1, Long.MAX_VALUE).orElse(Long.MAX_VALUE),
                (int) params.within("rate", 1, RATE_MAX).orElse(RATE_DEFAULT),
                kind == MessageMove.Kind.DISCARD
                        ? null
                        : EditParams.read(params).orElse(null));
    }

    static ResponseBuilder members(MessageMove move) {
        var request = move.request();
        return new ResponseBuilder()
                .put("moveId", move.id())
                .putEnum("kind", request.kind())
                .put("queueName", request.queue())
                .put("targetQueue", request.target())
                .put("user", move.user())
                .put("startedMillis", move.started())
                .put("rate", request.perSecond())
                .putEnum("state", move.state())
                .put("moved", move.moved())
                .put("skipped", move.skipped())
                .put("problem", move.problem());
    }
}
