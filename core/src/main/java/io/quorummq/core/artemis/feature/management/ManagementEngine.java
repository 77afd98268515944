/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.feature.consumer.AcknowledgementMonitor;
import io.quorummq.core.artemis.feature.consumer.DeliverySettings;
import io.quorummq.core.artemis.limit.ResourceLimitEngine;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.delay.DelayEngine;
import io.quorummq.core.artemis.queue.plugin.PluginEngine;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.security.CallerPermissions;
import io.quorummq.core.artemis.tenant.TenantEngine;
import io.quorummq.core.management.Inventory;
import io.quorummq.core.management.QueueManagement;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.core.topic.TopicBroker;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBasePlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;

/**
 * Holds the state of running management operations, such as moves of messages between queues, and provides each
 * operator with a view of the broker that is restricted to their permissions.
 */
public final class ManagementEngine implements SendStep.Provider, ActiveMQServerQueuePlugin {
    private final ActiveMQServer server;
    private final EngineContext context;
    private final CallerPermissions permissions;
    private final MessageTransferService transfers;
    private final MessageImporter importer;
    private final DeadLetterCounter census;
    private final ClientAudit audit;
    private final MoveRegistry moves = new MoveRegistry();
    private final LongSupplier nanoTime;

    public ManagementEngine(
            ActiveMQServer server,
            EngineContext context,
            CallerPermissions permissions,
            SendPolicy policy,
            LongSupplier nanoTime) {
        this.server = server;
        this.context = context;
        this.permissions = permissions;
        this.nanoTime = nanoTime;
        this.transfers = new MessageTransferService(
                server, policy, () -> context.part(PluginEngine.class), context.clock(), context.level());
        this.importer = new MessageImporter(server, transfers);
        this.audit = new ClientAudit(server.getConfiguration().getManagementAddress());
        this.census = new DeadLetterCounter(server, context.queues(), nanoTime);
    }

    /** Returns the inventory that is visible to the credential with the given id. An empty id sees everything. */
    public Inventory inventory(String account, Optional<TenantName> tenant, TopicBroker topics) {
        return new ArtemisInventory(server, context, topics, operator(account, tenant));
    }

    /**
     * Returns the management operations for the credential with the given id.
     *
     * @param control the serial executor on which queues are created and deleted
     * @param clear deletes all messages of a queue and completes when that is durable
     */
    public QueueManagement management(
            String account,
            Optional<TenantName> tenant,
            FutureExecutor control,
            Function<Queue, CompletionStage<Void>> clear) {
        var operator = operator(account, tenant);
        var deliveries = new DeliveryManager(
                operator, context.part(DeliverySettings.class), context.part(AcknowledgementMonitor.class));
        var searches = new MessageSearch.Context(
                server,
                context.part(DelayEngine.class),
                census,
                context.part(ResourceLimitEngine.class).transactions(),
                nanoTime);
        return new ArtemisManagement(
                operator,
                transfers,
                moves,
                deliveries,
                context.part(TailEngine.class),
                control,
                clear,
                searches,
                importer);
    }

    private OperatorAccess operator(String account, Optional<TenantName> tenant) {
        return new OperatorAccess(server, permissions, account, context.part(TenantEngine.class), tenant);
    }

    @Override
    public List<ActiveMQServerBasePlugin> plugins() {
        return List.of(this, audit);
    }

    @Override
    public Map<Byte, Consumer<RecordInfo>> recordReaders() {
        return Map.of(ImportJournal.RECORD_TYPE, importer::read);
    }

    @Override
    public SendStep sendStep() {
        return audit;
    }

    @Override
    public void afterDestroyQueue(
            Queue queue,
            SimpleString address,
            SecurityAuth session,
            boolean checkConsumerCount,
            boolean removeConsumers,
            boolean autoDeleteAddress) {
        census.forget(queue);
    }

    @Override
    public void close() {
        moves.all().forEach(RunningMove::cancel);
    }
}
