/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.control.layout.ReplicatedLayout;
import io.quorummq.control.placement.tenant.TenantPlacement;
import io.quorummq.control.shard.ForwardingService;
import io.quorummq.control.shard.Shards;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.tenant.TenantDirectory;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.node.PeriodicTaskRunner.PeriodicTask;
import io.quorummq.rest.http.JsonResponseCodec;
import io.quorummq.rest.request.RequestRouter;
import io.quorummq.rest.transport.RestSettings;
import java.util.random.RandomGenerator;

/** Connects the requests of the CMQ and REST APIs to this node's shards, including those that are added later. */
final class CmqRouting implements AutoCloseable {
    private final TenantPlacement placement;
    private final RequestRouter requests;

    CmqRouting(
            RestSettings settings,
            Shards shards,
            ReplicatedLayout layout,
            Credentials credentials,
            RandomGenerator random,
            MeterRegistry registry) {
        placement = new TenantPlacement(shards, layout, credentials, System::nanoTime);
        requests = new RequestRouter(
                settings.requests(),
                credentials,
                tenant -> layout.current().shardOf(tenant),
                tenant -> layout.current().rangesOf(tenant),
                new JsonResponseCodec(settings.gatewayErrors()),
                random,
                registry);
        shards.forEachCurrentAndFuture(shard -> {
            requests.addShard(new CmqQueueService(shard::broker, settings.limits(), this::directory), shard.leader());
            shard.services().add(new ForwardingService(request -> requests.handleForwarded(shard.number(), request)));
        });
    }

    /** During the first split, a tenant's record can name a shard that the layout does not list yet. */
    private TenantDirectory directory(Tenants ofShard) {
        var isSingleShard = placement.shardCount() == 1
                && ofShard.ownership().records().stream().allMatch(tenant -> tenant.shard() == 0);
        return isSingleShard ? TenantDirectory.ofSingleShard(ofShard) : placement;
    }

    /** Returns the router, which the HTTP server closes. */
    RequestRouter requests() {
        return requests;
    }

    PeriodicTask periodicTask() {
        return new PeriodicTask("reconcile tenants", placement::check);
    }

    @Override
    public void close() {
        placement.close();
    }
}
