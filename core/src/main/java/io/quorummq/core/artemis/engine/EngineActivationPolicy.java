/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.storage.commit.DuplicateSendHandler;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.activemq.artemis.api.core.Pair;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.io.IOCriticalErrorListener;
import org.apache.activemq.artemis.core.journal.Journal;
import org.apache.activemq.artemis.core.paging.PagingManager;
import org.apache.activemq.artemis.core.persistence.AddressBindingInfo;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.persistence.impl.journal.AddMessageRecord;
import org.apache.activemq.artemis.core.postoffice.PostOffice;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.NodeManager;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.QueueFactory;
import org.apache.activemq.artemis.core.server.cluster.ha.PrimaryOnlyPolicy;
import org.apache.activemq.artemis.core.server.group.GroupingHandler;
import org.apache.activemq.artemis.core.server.impl.Activation;
import org.apache.activemq.artemis.core.server.impl.ActiveMQServerImpl;
import org.apache.activemq.artemis.core.server.impl.JournalLoader;
import org.apache.activemq.artemis.core.server.impl.PostOfficeJournalLoader;
import org.apache.activemq.artemis.core.server.impl.PrimaryOnlyActivation;
import org.apache.activemq.artemis.core.server.management.ManagementService;
import org.apache.activemq.artemis.core.transaction.ResourceManager;

/**
 * The Artemis HA policy of the engine. It activates the server as a standalone broker and restores leases (the
 * visibility timeouts of received messages) before any client is accepted.
 */
final class EngineActivationPolicy extends PrimaryOnlyPolicy {
    private final EngineContext context;
    private final DuplicateSendHandler repeatedSends;

    EngineActivationPolicy(EngineContext context, DuplicateSendHandler repeatedSends) {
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

    /**
     * Prevents Artemis from considering a queue empty, and deleting its pages, when all paged messages belong to
     * prepared transactions. This is not done for an address with several queues, because a queue that never received
     * those messages would keep their pages forever.
     */
    private static void keepPagesOfPreparedMessages(Queue queue) {
        var pages = queue.getPageSubscription();
        if (pages != null && queue.getName().equals(queue.getAddress())) {
            pages.notEmpty();
        }
    }

    private final class EngineActivation extends PrimaryOnlyActivation {
        EngineActivation(ActiveMQServerImpl server) {
            super(server, EngineActivationPolicy.this);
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
            return new PostOfficeJournalLoader(
                    postOffice,
                    pagingManager,
                    storageManager,
                    queueFactory,
                    nodeManager,
                    managementService,
                    groupingHandler,
                    configuration) {
                /**
                 * Loads the duplicate ID caches along with the addresses. The messages are loaded later, and those in
                 * prepared transactions have duplicate IDs.
                 */
                @Override
                public void initAddresses(List<AddressBindingInfo> addresses) throws Exception {
                    super.initAddresses(addresses);
                    addresses.forEach(address -> repeatedSends.load(postOffice, address.getName()));
                }

                @Override
                public void handleDuplicateIds(Map<SimpleString, List<Pair<byte[], Long>>> ids) throws Exception {
                    ids.keySet().forEach(address -> repeatedSends.load(postOffice, address));
                    super.handleDuplicateIds(ids);
                }

                /**
                 * Leaves scheduled delivery to the queue's gate, which uses the cluster clock. Artemis would use the
                 * local clock to decide which messages are due.
                 */
                @Override
                public void handleAddMessage(Map<Long, Map<Long, AddMessageRecord>> messagesOfQueues) throws Exception {
                    for (var queue : messagesOfQueues.entrySet()) {
                        // Load one queue at a time, because a message can have a different delivery time in each queue.
                        var delayed = handOnSchedules(queue.getValue());
                        var gate = context.queues().find(queue.getKey());
                        gate.ifPresent(loading -> loading.due().load(delayed));
                        super.handleAddMessage(Map.of(queue.getKey(), queue.getValue()));
                        gate.ifPresent(loaded -> loaded.due().load(Set.of()));
                    }
                }

                /**
                 * Loads the engine's parts, so that CMQ's rules are in effect before the first message is delivered.
                 */
                @Override
                public void postLoad(
                        Journal messageJournal,
                        ResourceManager resourceManager,
                        Map<SimpleString, List<Pair<byte[], Long>>> duplicateIds)
                        throws Exception {
                    if (!resourceManager.getPreparedTransactions().isEmpty()) {
                        context.queues().all().forEach(EngineActivationPolicy::keepPagesOfPreparedMessages);
                    }
                    context.parts().forEach(EnginePart::load);
                    super.postLoad(messageJournal, resourceManager, duplicateIds);
                }
            };
        }

        /**
         * Moves the scheduled delivery times from the records to their messages, so that Artemis does not compare them
         * with its own clock.
         *
         * @return the ids of the messages that had a scheduled delivery time
         */
        private static Set<Long> handOnSchedules(Map<Long, AddMessageRecord> records) {
            var delayed = new HashSet<Long>();
            records.forEach((id, record) -> {
                if (record.getScheduledDeliveryTime() != 0) {
                    record.getMessage().setScheduledDeliveryTime(record.getScheduledDeliveryTime());
                    record.setScheduledDeliveryTime(0);
                    delayed.add(id);
                }
            });
            return delayed;
        }
    }
}
