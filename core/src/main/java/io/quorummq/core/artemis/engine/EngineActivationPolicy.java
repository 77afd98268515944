/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.storage.commit.DuplicateSendHandler;
import java.util.Map;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.io.IOCriticalErrorListener;
import org.apache.activemq.artemis.core.paging.PagingManager;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.postoffice.PostOffice;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.NodeManager;
import org.apache.activemq.artemis.core.server.QueueFactory;
import org.apache.activemq.artemis.core.server.cluster.ha.PrimaryOnlyPolicy;
import org.apache.activemq.artemis.core.server.group.GroupingHandler;
import org.apache.activemq.artemis.core.server.impl.Activation;
import org.apache.activemq.artemis.core.server.impl.ActiveMQServerImpl;
import org.apache.activemq.artemis.core.server.impl.JournalLoader;
import org.apache.activemq.artemis.core.server.impl.PrimaryOnlyActivation;
import org.apache.activemq.artemis.core.server.management.ManagementService;

/**
 * The Artemis HA policy of the engine. It activates the server as a standalone broker and restores leases (the
 * visibility timeouts of received messages) before any client is accepted.
 */
final class EngineActivationPolicy extends PrimaryOnlyPolicy {
    private final EngineContext context;
    private final DuplicateSendHandler repeatedSends;
    private final boolean defersQueues;

    EngineActivationPolicy(EngineContext context, DuplicateSendHandler repeatedSends, boolean defersQueues) {
        this.defersQueues = defersQueues;
        this.context = context;
        this.repeatedSends = repeatedSends;
    }

    @Override
    public Activation createActivation(
            ActiveMQServerImpl server,
            boolean wasPrimary,
            Map<String, Object> activationParams,
            IOCriticalErrorListener onCriticalError) {
        return new EngineActivation(server);
    }

    private final class EngineActivation extends PrimaryOnlyActivation {
        private final ActiveMQServer server;

        EngineActivation(ActiveMQServerImpl server) {
            super(server, EngineActivationPolicy.this);
            this.server = server;
        }

        @Override
        public JournalLoader createJournalLoader(
                PostOffice postOffice,
                PagingManager pagingManager,
                StorageManager storageManager,
                QueueFactory queueFactory,
                NodeManager nodeManager,
                ManagementService managementService,
                GroupingHandler groupingHandler,
                Configuration configuration,
                ActiveMQServer parentServer) {
            WildcardIndex.install(postOffice, configuration.getWildcardConfiguration());
            context.part(LockOrderCheck.class).install(postOffice);
            return new EngineJournalLoader(
                    server,
                    new StoredQueueFactory(queueFactory, context.part(DisabledRoutes.class)),
                    context,
                    repeatedSends,
                    defersQueues);
        }
    }
}
