/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.QuarantineManagement;
import io.quorummq.rest.action.RequestParams;
import java.util.concurrent.CompletionStage;

/** The management API action that returns quarantined messages to their queue if they can now be read. */
public final class RetryQuarantined implements QuarantineAction {

    @Override
    public CompletionStage<ResponseBuilder> performOn(QuarantineManagement quarantine, RequestParams params) {
        return quarantine.retry(QuarantineAction.selection(params)).thenApply(QuarantineAction::members);
    }
}
