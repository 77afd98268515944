/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.queue.Queues;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Params;
import io.quorummq.rest.action.Reply;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;

/** Lists tenants with their usage and limits. An operator sees all tenants, and other callers see only their own. */
public final class DescribeTenants implements Action {
    @Override
    public CompletionStage<Reply> perform(Queues queues, Params params, Caller caller) {
        return Listing.of(params, queues.inventory())
                .page(
                        "tenantList",
                        queues.tenantFigures(),
                        one -> one.tenant().name().value(),
                        DescribeTenants::members)
                .answer();
    }

    private static Members members(Tenants.Figures figures) {
        var members =
                new Members().put("tenantName", figures.tenant().name().value()).put("messages", figures.messages());
        figures.used().forEach((quota, used) -> members.put(quota.noun(), used));
        members.put("throttledTotal", figures.throttled());
        new TreeMap<>(figures.tenant().limits()).forEach((quota, limit) -> members.put(quota.parameter(), limit));
        return members;
    }

    @Override
    public boolean onlyReads() {
        return true;
    }
}
