/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.QuarantineManagement;
import io.quorummq.rest.action.RequestParams;
import java.util.concurrent.CompletionStage;

/** The management API action that deletes quarantined messages. */
public final class DiscardQuarantined implements QuarantineAction {

    @Override
    public CompletionStage<ResponseBuilder> performOn(QuarantineManagement quarantine, RequestParams params) {
        return quarantine.discard(QuarantineAction.selection(params)).thenApply(QuarantineAction::members);
    }
}
