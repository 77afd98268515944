/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import io.quorummq.core.artemis.storage.Storage;
import io.quorummq.replication.leadership.LeaderFiles;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.function.BooleanSupplier;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.io.SequentialFileFactory;
import org.apache.activemq.artemis.core.paging.PagingStoreFactory;
import org.apache.activemq.artemis.core.persistence.QueueBindingInfo;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.persistence.config.PersistedKeyValuePair;
import org.apache.activemq.artemis.core.persistence.impl.journal.JournalRecordIds;
import org.apache.activemq.artemis.core.persistence.impl.journal.codec.PersistentQueueBindingEncoding;
import org.apache.activemq.artemis.core.server.NodeManager;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.impl.QueueConfigurationUtils;

/**
 * The storage of a warm-up engine, which first loads a separate bindings journal with many queues a few times. A new
 * leader reads the records of all queues before it serves, and would otherwise do so in the JVM's interpreter.
 *
 * @param files scratch files that no engine uses
 * @param wanted checked before each load; the warm-up ends early once it returns false
 */
public record BindingsWarmup(Storage storage, LeaderFiles files, BooleanSupplier wanted) implements Storage {
    private static final int QUEUES_MAX = 2_000;

    /** Limits the number of queues, so that loading them takes a small part of the heap. */
    private static final int HEAP_BYTES_PER_QUEUE = 128 << 10;

    private static final int LOADS = 10;
    private static final String KIND = "quorummq.warm-up";
    private static final String ATTRIBUTES = "{\"attribute\":1000000}".repeat(8);

    @Override
    public StorageManager storageManager(Engine engine) {
        try {
            for (var load = 0; load < LOADS && wanted.getAsBoolean(); load++) {
                load(engine);
            }
        } catch (Exception e) {
            throw new IllegalStateException("failed to load the scratch bindings of the leader warm-up", e);
        }
        return storage.storageManager(engine);
    }

    private void load(Engine engine) throws Exception {
        var manager =
                new ReplicatedStorageManager(engine, new FencingErrorListener(files), ShardDisk.alone(Path.of(".")), 0);
        manager.start();
        try {
            var queues = new ArrayList<QueueBindingInfo>();
            manager.loadBindingJournal(queues, new ArrayList<>(), new ArrayList<>());
            var wantedQueues = Math.min(QUEUES_MAX, engine.paging().budget().heapBytes() / HEAP_BYTES_PER_QUEUE);
            for (var queue = queues.size(); queue < wantedQueues; queue++) {
                store(manager, SimpleString.of("warm-up-" + queue));
            }
        } finally {
            manager.stop();
        }
    }

    /** Writes the same kinds of records as the creation of a queue, without waiting for them. */
    private static void store(ReplicatedStorageManager manager, SimpleString name) throws Exception {
        var journal = manager.getBindingsJournal();
        var transaction = manager.generateID();
        var queue = QueueConfiguration.of(name).setAddress(name).setRoutingType(RoutingType.ANYCAST);
        QueueConfigurationUtils.applyStaticDefaults(queue);
        manager.addAddressBinding(transaction, new AddressInfo(name, RoutingType.ANYCAST));
        journal.appendAddRecordTransactional(
                transaction,
                manager.generateID(),
                JournalRecordIds.QUEUE_BINDING_RECORD,
                new PersistentQueueBindingEncoding(queue));
        journal.appendCommitRecord(transaction, false);
        journal.appendAddRecord(
                manager.generateID(),
                JournalRecordIds.KEY_VALUE_PAIR_RECORD,
                new PersistedKeyValuePair(KIND, name.toString(), ATTRIBUTES),
                false);
    }

    @Override
    public PagingStoreFactory pagingStoreFactory(Engine engine) {
        return storage.pagingStoreFactory(engine);
    }

    @Override
    public SequentialFileFactory traceFiles(Engine engine) {
        return storage.traceFiles(engine);
    }

    @Override
    public NodeManager nodeManager(Engine engine, File directory) {
        return storage.nodeManager(engine, directory);
    }
}
