/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit.state;

import io.quorummq.core.artemis.extension.BuiltInRouting;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.InternalSettings;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.memory.MemoryBudget.Share;
import java.util.List;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBasePlugin;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs the limits on the state that Artemis keeps for clients (message groups, session metadata, cached address
 * settings and unused paging stores) and divides their share of the memory budget among them. One eighth of the share
 * is left for MQTT sessions.
 */
public final class ClientStateLimits implements EnginePart {
    /**
     * The maximum number of group buckets to accept. A client can choose the number for a queue that it creates, and
     * Artemis allocates them all.
     */
    public static final int GROUP_BUCKETS_MAX = 4096;

    private static final Logger LOG = LoggerFactory.getLogger(ClientStateLimits.class);

    private final ActiveMQServer server;
    private final long quarterBytes;
    private final UnusedPagingStoreCleaner pagingStores;
    private @Nullable ScheduledFuture<?> cleanup;

    public ClientStateLimits(ActiveMQServer server, MemoryBudget budget) {
        this.server = server;
        this.quarterBytes = budget.bytes(Share.CLIENT_STATE) / 4;
        this.pagingStores = new UnusedPagingStoreCleaner(server, quarterBytes / 2);
        // A management client can replace or remove the setting for all addresses, which holds the built-in ones.
        MatchCache.install(
                server.getAddressSettingsRepository(),
                quarterBytes,
                BuiltInRouting::completeMatch,
                new InternalSettings(server.getConfiguration())::of);
        MatchCache.install(server.getSecurityRepository(), quarterBytes, roles -> {}, address -> null);
    }

    /** Returns the memory for the message groups of all queues together. */
    public long groupBytesMax() {
        return quarterBytes;
    }

    @Override
    public List<ActiveMQServerBasePlugin> plugins() {
        return List.of(new SessionMetadataLimit());
    }

    @Override
    public void start() {
        cleanup = server.getScheduledPool().scheduleWithFixedDelay(this::cleanUp, 1, 1, TimeUnit.SECONDS);
    }

    private void cleanUp() {
        try {
            pagingStores.cleanUp();
        } catch (Exception e) {
            LOG.warn("Failed to remove unused paging stores. Will retry in 1 s.", e);
        }
    }

    @Override
    public void close() {
        if (cleanup != null) {
            cleanup.cancel(false);
        }
    }
}
