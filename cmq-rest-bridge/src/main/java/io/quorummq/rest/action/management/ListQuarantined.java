/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.QuarantineManagement;
import io.quorummq.rest.action.Pagination;
import io.quorummq.rest.action.RequestParams;
import java.util.concurrent.CompletionStage;

/** The management API action that lists the unreadable messages of a queue. */
public final class ListQuarantined implements QuarantineAction {
    private static final int LIMIT_DEFAULT = 50;
    private static final int LIMIT_MAX = 100;

    @Override
    public CompletionStage<ResponseBuilder> performOn(QuarantineManagement quarantine, RequestParams params) {
        var after = params.within(Pagination.AFTER, 0, Long.MAX_VALUE).orElse(0);
        var limit = (int) params.within("limit", 1, LIMIT_MAX).orElse(LIMIT_DEFAULT);
        return quarantine.list(after, limit).thenApply(page -> {
            var messages = page.messages().stream()
                    .map(message -> QuarantineAction.members(message).map());
            return new ResponseBuilder().put("totalCount", page.total()).put("msgList", messages.toList());
        });
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
