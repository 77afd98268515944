/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import io.quorummq.core.artemis.storage.DiskLimit;
import io.quorummq.core.artemis.storage.SettingsCheckingStorageManager;
import io.quorummq.core.artemis.storage.Storage;
import io.quorummq.core.memory.MemoryBudget.Share;
import io.quorummq.replication.artemis.ReplicatedFileFactory.WritePolicy;
import io.quorummq.replication.leadership.LeaderFiles;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.io.IOCriticalErrorListener;
import org.apache.activemq.artemis.core.journal.JournalLoadInformation;
import org.apache.activemq.artemis.core.journal.PreparedTransactionInfo;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.journal.TransactionFailureCallback;
import org.apache.activemq.artemis.core.journal.impl.JournalImpl;
import org.apache.activemq.artemis.core.persistence.AddressBindingInfo;
import org.apache.activemq.artemis.core.persistence.GroupingInfo;
import org.apache.activemq.artemis.core.persistence.OperationContext;
import org.apache.activemq.artemis.core.persistence.QueueBindingInfo;
import org.apache.activemq.artemis.core.persistence.impl.journal.JournalRecordIds;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.files.FileStoreMonitor;
import org.apache.activemq.artemis.utils.actors.ArtemisExecutor;
import org.apache.activemq.artemis.utils.collections.SparseArrayLinkedList;
import org.jspecify.annotations.Nullable;

/** An Artemis storage manager that keeps the journals and large messages in replicated files. */
final class ReplicatedStorageManager extends SettingsCheckingStorageManager {
    static final String MESSAGES = "journal";
    static final String BINDINGS = "bindings";
    private static final String LARGE_MESSAGES = "large";

    static final int BINDINGS_FILE_BYTES = 1 << 20;
    private static final int BINDINGS_FILES_MIN = 2;

    private final ShardDisk disk;
    private final LeaderFiles files;
    private final long pruneAfterBytes;
    private final long firstId;

    /** Set by {@link #init}, so an initializer would overwrite it. */
    private @Nullable ArtemisExecutor appends;

    /** The IDs of new queues, keyed by the transaction that Artemis has yet to commit. */
    private final Map<Long, Long> visible = new ConcurrentHashMap<>();

    ReplicatedStorageManager(Storage.Engine engine, FencingErrorListener errors, ShardDisk disk, long firstId) {
        super(engine, errors);
        this.disk = disk;
        this.files = errors.files();
        this.firstId = firstId;
        // The page cache is still empty while the journal is loaded, so its share of the heap can be used.
        this.pruneAfterBytes = engine.paging().budget().bytes(Share.PAGE_CACHE);
    }

    /**
     * Creates the journals. This runs in the superclass constructor, so no field of this class is initialized yet and
     * only the values passed to the superclass are available.
     */
    @Override
    protected void init(Configuration config, IOCriticalErrorListener onCriticalError) {
        var errors = (FencingErrorListener) onCriticalError;
        var names = config.getJournalLocation().getParentFile();
        bindingsFF = new ReplicatedFileFactory(errors, BINDINGS, names, WritePolicy.ESSENTIAL);
        bindingsJournal = new JournalImpl(
                ioExecutorFactory,
                BINDINGS_FILE_BYTES,
                BINDINGS_FILES_MIN,
                config.getJournalPoolFiles(),
                config.getJournalCompactMinFiles(),
                config.getJournalCompactPercentage(),
                config.getJournalFileOpenTimeout(),
                bindingsFF,
                "activemq-bindings",
                "bindings",
                1,
                0,
                errors,
                config.getJournalMaxAtticFiles());
        originalBindingsJournal = bindingsJournal;

        journalFF = new ReplicatedFileFactory(errors, MESSAGES, names, WritePolicy.ESSENTIAL);
        var executors = new JournalExecutorFactory(ioExecutorFactory);
        appends = executors.appends();
        messageJournal = new DiskAwareJournal(executors, config, journalFF, errors, this::freeBytes) {
            @Override
            public synchronized JournalLoadInformation load(
                    SparseArrayLinkedList<RecordInfo> records,
                    List<PreparedTransactionInfo> prepared,
                    TransactionFailureCallback failures)
                    throws Exception {
                var loader = new PruningJournalLoader(records, prepared, failures, pruneAfterBytes);
                var loaded = load(loader);
                loader.prune();
                return loaded;
            }
        };
        messageJournal.replaceableRecord(JournalRecordIds.UPDATE_DELIVERY_COUNT);
        messageJournal.replaceableRecord(JournalRecordIds.SET_SCHEDULED_DELIVERY_TIME);
        originalMessageJournal = messageJournal;

        largeMessagesDirectory = LARGE_MESSAGES;
        largeMessagesFactory = new ReplicatedFileFactory(errors, LARGE_MESSAGES, names, WritePolicy.OF_ONE_SENDER);
    }

    private long freeBytes() {
        return disk.bytesForCompaction(DiskLimit.of(config).nodeFreeBytes());
    }

    @Override
    public @Nullable ArtemisExecutor appendExecutor() {
        return appends;
    }

    /** Skips the IDs that a lost part of the shard's history may have used. Other shards and clients remember them. */
    @Override
    public JournalLoadInformation loadBindingJournal(
            List<QueueBindingInfo> queues, List<GroupingInfo> groups, List<AddressBindingInfo> addresses)
            throws Exception {
        var loaded = super.loadBindingJournal(queues, groups, addresses);
        if (idGenerator.getCurrentID() < firstId) {
            // Unlike forceNextID, this also moves the end of the reserved IDs, so the next ID stores a new reservation.
            var state = ActiveMQBuffers.fixedBuffer(Long.BYTES);
            state.writeLong(firstId);
            idGenerator.loadState(firstId, state);
        }
        return loaded;
    }

    /** Does nothing, because the replicated store has file names but no directories. */
    @Override
    protected void createDirectories() {}

    /**
     * Blocks until the transaction is committed. The inherited method would leave the wait to the operation context of
     * the calling thread. For an AMQP sender that creates a queue, that is not the context that its message waits for.
     */
    @Override
    public void commitBindings(long transaction) throws Exception {
        if (visible.remove(transaction) == null) {
            bindingsJournal.appendCommitRecord(transaction, true);
        }
    }

    /**
     * Stores and commits a new queue immediately. Artemis routes messages to a new queue before it commits the queue,
     * and those messages would be lost if the queue were.
     */
    @Override
    public void addQueueBinding(long transaction, Binding binding) throws Exception {
        super.addQueueBinding(transaction, binding);
        bindingsJournal.appendCommitRecord(transaction, true);
        visible.put(transaction, binding.getID());
    }

    @Override
    public void rollbackBindings(long transaction) throws Exception {
        var queue = visible.remove(transaction);
        if (queue == null) {
            super.rollbackBindings(transaction);
        } else {
            bindingsJournal.appendDeleteRecord(queue, true);
        }
    }

    @Override
    public OperationContext newContext(Executor of) {
        return new CompletionContext(of);
    }

    @Override
    protected File disk() {
        return disk.directory().toFile();
    }

    @Override
    protected long usableBytes() {
        return disk.usableBytes();
    }

    @Override
    protected void awaitWrites() throws IOException {
        files.awaitApplied();
    }

    /** Monitors the disk of the replicated files, because that is the disk that can fill up. */
    @Override
    public void injectMonitor(FileStoreMonitor monitor) throws Exception {
        monitor.addStore(new ShardFileStore(disk));
        monitor.addCallback((usable, total, isWithinLimit, type) -> {
            if (!isWithinLimit) {
                ((DiskAwareJournal) originalMessageJournal).freeSpace();
            }
        });
        monitor.tick(); // Artemis would accept producers until the first period has passed.
    }
}
