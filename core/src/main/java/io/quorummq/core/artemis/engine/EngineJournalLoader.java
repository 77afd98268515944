/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.extension.DeferredQueues;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.queue.ReplacingQueue;
import io.quorummq.core.artemis.queue.catalog.QueueRecords;
import io.quorummq.core.artemis.storage.PageRecount;
import io.quorummq.core.artemis.storage.commit.DuplicateSendHandler;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToLongFunction;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.Pair;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.journal.Journal;
import org.apache.activemq.artemis.core.persistence.AddressBindingInfo;
import org.apache.activemq.artemis.core.persistence.QueueBindingInfo;
import org.apache.activemq.artemis.core.persistence.impl.journal.AddMessageRecord;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.PostOfficeJournalLoader;
import org.apache.activemq.artemis.core.transaction.ResourceManager;
import org.apache.activemq.artemis.core.transaction.Transaction;

/** Restores the queues, the messages and the state of the engine's parts from the journals. */
final class EngineJournalLoader extends PostOfficeJournalLoader {
    private final ActiveMQServer server;
    private final EngineContext context;
    private final StoredQueueFactory storedQueues;
    private final DeferredQueues deferred;
    private final boolean defersQueues;
    private final PageRecount recount;
    private final Map<SimpleString, AddressBindingInfo> addresses = new LinkedHashMap<>();
    private volatile boolean areMessagesLoaded;
    private volatile boolean isFinished;
    private final DuplicateSendHandler repeatedSends;

    EngineJournalLoader(
            ActiveMQServer server,
            StoredQueueFactory queueFactory,
            EngineContext context,
            DuplicateSendHandler repeatedSends,
            boolean defersQueues) {
        super(
                server.getPostOffice(),
                server.getPagingManager(),
                server.getStorageManager(),
                queueFactory,
                server.getNodeManager(),
                server.getManagementService(),
                server.getGroupingHandler(),
                server.getConfiguration(),
                new ConcurrentHashMap<>());
        this.server = server;
        this.storedQueues = queueFactory;
        this.deferred = context.queues().deferred();
        this.defersQueues = defersQueues;
        this.recount = new PageRecount(server.getPagingManager(), server.getStorageManager());
        this.context = context;
        this.repeatedSends = repeatedSends;
    }

    /**
     * Loads only the duplicate ID caches, which prepared transactions need. The addresses are loaded with their queues.
     */
    @Override
    public void initAddresses(List<AddressBindingInfo> stored) {
        for (var address : stored) {
            addresses.putIfAbsent(address.getName(), address);
            repeatedSends.load(postOffice, address.getName());
        }
    }

    /** Defers the queues that allow it. Those with messages in the journal are loaded when their first record is read. */
    @Override
    public void initQueues(Map<Long, QueueBindingInfo> loadedById, List<QueueBindingInfo> stored) throws Exception {
        var rules = new DeferralRules(server, stored);
        var immediate = new ArrayList<QueueBindingInfo>();
        for (var queue : stored) {
            storedQueues.takeFilterOf(queue.getQueueConfiguration());
            var name = queue.getQueueConfiguration().getName();
            var address = addresses.get(name);
            if (defersQueues
                    && address != null
                    && rules.mayDefer(queue, address)
                    && deferred.defer(
                            name, queue.getQueueConfiguration().getId(), postOffice, () -> load(address, queue))) {
                addresses.remove(name);
            } else {
                immediate.add(queue);
            }
        }
        super.initAddresses(List.copyOf(addresses.values()));
        addresses.clear();
        super.initQueues(loadedById, immediate);
        if (deferred.size() > 0) {
            DeferredQueueLookups.install(postOffice, server.getConfiguration().getWildcardConfiguration(), deferred);
        }
        recount.listLargeMessageFiles();
    }

    private void load(AddressBindingInfo address, QueueBindingInfo queue) throws Exception {
        super.initAddresses(List.of(address));
        super.initQueues(new HashMap<>(), List.of(queue));
        if (areMessagesLoaded) {
            context.queues()
                    .find(queue.getQueueConfiguration().getId())
                    .ifPresent(context.part(QueueRecords.class)::of);
        }
        if (isFinished) {
            super.cleanUp();
        }
    }

    @Override
    public void handlePreparedSendMessage(Message message, Transaction tx, long queueId) throws Exception {
        deferred.load(queueId);
        recount.keepFileOf(message.getMessageID());
        super.handlePreparedSendMessage(message, tx, queueId);
    }

    @Override
    public void handleNoMessageReferences(Map<Long, Message> messages) {
        messages.keySet().forEach(recount::keepFileOf);
        super.handleNoMessageReferences(messages);
    }

    /** Called when both journals have been loaded. */
    @Override
    public void cleanUp() {
        isFinished = true;
        super.cleanUp();
        recount.start();
        ((EngineServer) server).paging().onEngineLoaded();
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
            var mayReplace = gate.isEmpty()
                    && !delayed.isEmpty()
                    && postOffice.findQueue(queue.getKey()) instanceof ReplacingQueue;
            super.handleAddMessage(
                    Map.of(queue.getKey(), mayReplace ? delayedLast(queue.getValue(), delayed) : queue.getValue()));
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
            context.queues().loaded().forEach(EngineJournalLoader::keepPagesOfPreparedMessages);
        }
        areMessagesLoaded = true;
        context.parts().forEach(EnginePart::load);
        super.postLoad(messageJournal, resourceManager, duplicateIds);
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

    /**
     * Orders the records of a last-value queue. A delayed value that has become due since the stop appears as soon as it is
     * loaded, and would be replaced by an older one that follows it in the journal.
     */
    private static Map<Long, AddMessageRecord> delayedLast(Map<Long, AddMessageRecord> records, Set<Long> delayed) {
        ToLongFunction<Map.Entry<Long, AddMessageRecord>> firstDueMillis =
                entry -> delayed.contains(entry.getKey()) && entry.getValue().getDeliveryCount() == 0
                        ? MessageMapper.dueMillis(entry.getValue().getMessage())
                        : 0;
        var ordered = new LinkedHashMap<Long, AddMessageRecord>();
        records.entrySet().stream()
                .sorted(Comparator.comparingLong(firstDueMillis))
                .forEachOrdered(entry -> ordered.put(entry.getKey(), entry.getValue()));
        return ordered;
    }
}
