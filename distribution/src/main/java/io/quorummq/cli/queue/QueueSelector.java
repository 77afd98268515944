/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.queue;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.PagedListAction;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.core.CmqError;
import io.quorummq.core.Limits;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;

/** Finds the queues of a running cluster that have a given value of an attribute. */
public record QueueSelector(QueueAttribute attribute, long value) {
    /** Selects the queues that have CMQ's default retention. */
    public static final QueueSelector FOUR_DAY_RETENTION =
            new QueueSelector(QueueAttribute.RETENTION, Limits.QueueDefaults.CMQ.retentionSeconds());

    /** A selected queue. */
    public record Match(String tenant, String queue) {
        @Override
        public String toString() {
            return queue + " of tenant " + tenant;
        }
    }

    /** Returns the names of the selected queues of the tenant for which the client acts. */
    public List<String> inTenant(CmqClient client) {
        return PagedListAction.QUEUES.all(client, Map.of()).stream()
                .filter(queue -> matches(client, queue))
                .map(queue -> queue.text("queueName"))
                .toList();
    }

    /** Returns the selected queues of all tenants, and leaves the client acting for any of them. Requires an operator. */
    public List<Match> inAllTenants(CmqClient client) {
        if (!client.actingFor(null)
                .callAndWait("DescribeTenants", Map.of("limit", "1"))
                .is("allTenants")) {
            throw new IllegalStateException("the queues of all tenants require an operator's credential");
        }
        return PagedListAction.TENANTS.all(client, Map.of()).stream()
                .map(tenant -> tenant.text("tenantName"))
                .flatMap(tenant -> inTenant(client.actingFor(tenant)).stream().map(queue -> new Match(tenant, queue)))
                .toList();
    }

    private boolean matches(CmqClient client, ResponseRow queue) {
        var unset = attribute.of(QueueAttributes.UNSET);
        if (!queue.is("governed")) {
            return value == unset && !queue.text("queueId").isEmpty();
        }
        try {
            var attributes =
                    client.queueAttributes(queue.text("queueName")).join().members();
            return value
                    == (attributes.get(attribute.parameter()) instanceof Number set ? attribute.valueOf(set) : unset);
        } catch (CompletionException e) {
            if (CmqErrorResponseException.is(e, CmqError.QUEUE_NOT_FOUND)) {
                return false; // It was deleted after it was listed.
            }
            throw e;
        }
    }
}
