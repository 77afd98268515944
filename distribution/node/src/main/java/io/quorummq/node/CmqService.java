/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.config.Port;
import io.quorummq.control.placement.tenant.TenantPlacement;
import io.quorummq.control.service.NodeService;
import io.quorummq.control.service.PeriodicTask;
import io.quorummq.control.shard.ForwardingService;
import io.quorummq.control.shard.Shard;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.QueuePlugin;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.credential.CommandKey;
import io.quorummq.core.file.DurableFile;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.tenant.TenantDirectory;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.rest.http.CmqHttpServer;
import io.quorummq.rest.http.JsonResponseCodec;
import io.quorummq.rest.request.RequestRouter;
import io.quorummq.rest.transport.EndpointException;
import io.quorummq.rest.transport.RestSettings;
import io.quorummq.sqs.SqsApi;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the CMQ and REST APIs, and connects their requests to this node's shards. */
final class CmqService implements NodeService {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);

    private final RestSettings settings;
    private final Duration drainTimeout;
    private final TenantPlacement tenants;
    private final RequestRouter requests;
    private final CmqHttpServer server;
    private final CmqEndpointDirectory endpoints;

    CmqService(
            NodeResources node,
            RestSettings settings,
            ClusterMetadata metadata,
            Shard first,
            TenantPlacement tenants,
            MeterRegistry registry) {
        this.settings = settings;
        var queueSettings = node.configuration().pluginSettings(new QueuePlugin());
        this.drainTimeout =
                queueSettings.getOrDefault(EngineSettings.DRAIN_TIMEOUT_KEY, "").isBlank()
                        ? RequestRouter.DRAIN_MAX
                        : EngineSettings.of(queueSettings, node.budget()).drainTimeout();
        this.tenants = tenants;
        var layout = metadata.layout();
        requests = new RequestRouter(
                settings.requests(),
                metadata.credentials(),
                tenant -> layout.current().shardOf(tenant),
                tenant -> layout.current().rangesOf(tenant),
                SqsApi.actions(),
                new JsonResponseCodec(settings.gatewayErrors()),
                node.random(),
                registry);
        server = new CmqHttpServer(
                settings,
                requests,
                metadata.credentials(),
                node.wall(),
                new SqsApi(requests, metadata.credentials(), node.wall()));
        endpoints = new CmqEndpointDirectory(node.address(), first::otherAddresses, node.peers());
        server.bindTo(registry);
        server.routeTo(endpoints);
        server.accept(CommandKey.readOrCreate(new DurableFile(node.home().commandKey()), node.random()));
        server.administer(new RestAdministration(
                node.cluster().self(), first.commands()::execute, metadata.applied()::hasPermissions));
    }

    RequestRouter requests() {
        return requests;
    }

    CmqHttpServer server() {
        return server;
    }

    @Override
    public void attach(Shard shard) {
        requests.addShard(new CmqQueueService(shard::broker, settings.limits(), this::directory), shard.leader());
        shard.services().add(new ForwardingService(request -> requests.handleForwarded(shard.number(), request)));
        if (shard.number() == 0) {
            shard.services().add(endpoints);
        }
    }

    /** During the first split, a tenant's record can name a shard that the layout does not list yet. */
    private TenantDirectory directory(Tenants ofShard) {
        var isSingleShard = tenants.shardCount() == 1
                && ofShard.ownership().records().stream().allMatch(tenant -> tenant.shard() == 0);
        return isSingleShard ? TenantDirectory.ofSingleShard(ofShard) : tenants;
    }

    @Override
    public List<PeriodicTask> periodicTasks() {
        return List.of(new PeriodicTask("refresh CMQ endpoints", endpoints::check));
    }

    @Override
    public void start() {
        try {
            server.start();
            endpoints.announce(server.tcpEndpoint().host(), server.tcpEndpoint().port());
            LOG.info("CMQ API listening at {}", server.endpoints());
        } catch (EndpointException e) {
            throw new ConfigurationException(
                    "CMQ HTTP: " + e.getMessage() + "; change the port with " + Port.CMQ.option() + " or --port-offset",
                    e);
        }
    }

    @Override
    public void close() {
        server.close(drainTimeout);
    }
}
