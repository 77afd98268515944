/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.message;

import io.quorummq.core.CmqError;
import io.quorummq.core.message.ReceiptHandle;
import io.quorummq.core.queue.CmqQueue;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The receipt handles of a batch request, as the client wrote them. */
record HandleBatch(List<String> texts) {
    /** Reads the parameters {@code receiptHandle.n}. */
    static HandleBatch of(CmqQueue queue, RequestParams params) {
        return new HandleBatch(params.array("receiptHandle", queue.limits().batchMessages()));
    }

    /** Returns the distinct handles that QuorumMQ can have issued. Fails with 4000/10470 for a malformed one. */
    List<ReceiptHandle> handles() {
        return texts.stream()
                .flatMap(text -> MessageParams.handle(text).stream())
                .distinct()
                .toList();
    }

    /**
     * Returns the reply, whose {@code errorList} has the invalid handles in the order of the request.
     *
     * @param rejected the handles that the broker rejected
     * @param partial the outcome if some handles are invalid
     * @param total the outcome if all handles are invalid
     * @param members the members of the reply if at least one handle is valid
     */
    Reply reply(List<ReceiptHandle> rejected, CmqError partial, CmqError total, Map<String, Object> members) {
        var invalid = Set.copyOf(rejected);
        var errors = texts.stream()
                .filter(text -> ReceiptHandle.parse(text).map(invalid::contains).orElse(true))
                .map(HandleBatch::error)
                .toList();
        if (errors.isEmpty()) {
            return Reply.of(members);
        }
        var isTotal = errors.size() == texts.size();
        var all = new LinkedHashMap<String, Object>(isTotal ? Map.of() : members);
        all.put("errorList", errors);
        var outcome = isTotal ? total : partial;
        return new Reply(outcome.exception().details(), all);
    }

    private static Map<String, Object> error(String handle) {
        var rejection = CmqError.RECEIPT_HANDLE_INVALID.exception();
        var members = new LinkedHashMap<String, Object>();
        members.put("code", rejection.error().code());
        members.put("message", rejection.message());
        members.put("receiptHandle", handle);
        return members;
    }
}
