/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.storage.SettingsCheckingStorageManager;
import io.quorummq.core.artemis.storage.Storage;
import java.io.File;
import org.apache.activemq.artemis.core.io.SequentialFileFactory;
import org.apache.activemq.artemis.core.io.nio.NIOSequentialFileFactory;
import org.apache.activemq.artemis.core.paging.PagingStoreFactory;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.NodeManager;
import org.apache.activemq.artemis.core.server.impl.FileLockNodeManager;

/**
 * A storage implementation that uses Artemis' own files on the local disk, for testing the engine without replication.
 */
public final class LocalStorage implements Storage {
    @Override
    public StorageManager storageManager(Engine engine) {
        var journals = new Journals(engine);
        engine.server().getCriticalAnalyzer().add(journals);
        return journals;
    }

    @Override
    public PagingStoreFactory pagingStoreFactory(Engine engine) {
        return new LocalPagingStoreFactory(engine);
    }

    @Override
    public SequentialFileFactory traceFiles(Engine engine) {
        var journal = engine.server().getConfiguration().getJournalLocation();
        return new NIOSequentialFileFactory(new File(journal.getParentFile(), "trace"), 1);
    }

    @Override
    public NodeManager nodeManager(Engine engine, File directory) {
        var server = engine.server();
        return new FileLockNodeManager(directory, false, server.getConfiguration(), server.getScheduledPool());
    }

    private static final class Journals extends SettingsCheckingStorageManager implements SmallDisk.Owner {
        private final SmallDisk disk = new SmallDisk(config.getLargeMessagesLocation());

        Journals(Engine engine) {
            super(engine, engine.onCriticalError());
        }

        @Override
        public SmallDisk disk() {
            return disk;
        }

        /** Commits synchronously, because Artemis' own journal would buffer the commit until something else is synced. */
        @Override
        public void asyncCommit(long transaction) throws Exception {
            commit(transaction);
        }

        /** Returns when the commit is on disk, as every storage implementation must. */
        @Override
        public void commitBindings(long transaction) throws Exception {
            bindingsJournal.appendCommitRecord(transaction, true);
        }
    }
}
