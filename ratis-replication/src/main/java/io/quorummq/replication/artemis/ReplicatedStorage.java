/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.storage.Storage;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.store.FileTable;
import java.io.File;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.io.SequentialFileFactory;
import org.apache.activemq.artemis.core.paging.PagingStoreFactory;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.NodeManager;

/** Stores the Artemis engine's files in the replicated store for the duration of one leadership. */
public final class ReplicatedStorage implements Storage {
    /**
     * The number of journal files that are kept for reuse. By default, Artemis keeps every journal file it ever
     * created.
     */
    private static final int JOURNAL_POOL_FILES = 10;

    /** The current file and two spare ones. */
    private static final int JOURNAL_FILES_WHEN_EMPTY = 3;

    private final FencingErrorListener errors;
    private final UUID group;
    private final Path disk;
    private final long firstId;
    private ShardDisk shardDisk;

    /**
     * Creates the storage.
     *
     * @param files the view of the files that belongs to this leadership and to no other
     * @param group the ID of the Raft group, which is the broker's node ID on every node
     * @param disk an existing directory on the disk of the replicated files; its free space determines whether
     *     producers are blocked
     * @param firstId the lowest ID that the engine may give to a message or a record
     */
    public ReplicatedStorage(LeaderFiles files, UUID group, Path disk, long firstId) {
        this.firstId = firstId;
        this.errors = new FencingErrorListener(files);
        this.group = group;
        this.disk = disk;
        this.shardDisk = ShardDisk.alone(disk);
    }

    /**
     * Makes the engine reject producers also while the disks of the other replicas are full, and before they take the room that the
     * node keeps for compactions. Must precede the engine's start.
     */
    public ReplicatedStorage fullWhile(BooleanSupplier isMajorityFull, LongSupplier compactionBytes) {
        shardDisk = new ShardDisk(disk, isMajorityFull, compactionBytes);
        return this;
    }

    /** Returns the free space for compacting a replica's message journal, whose copy takes room in the Raft log too. */
    public static long compactionBytes(FileTable files) {
        return 2
                * files.lengths(ReplicatedStorageManager.MESSAGES + "/activemq-data")
                        .skip(JOURNAL_FILES_WHEN_EMPTY)
                        .sum();
    }

    @Override
    public StorageManager storageManager(Engine engine) {
        var config = engine.server().getConfiguration();
        enforceReplicationSettings(config);
        requireSameFileSize(errors.files(), config.getJournalFileSize());
        return new ReplicatedStorageManager(engine, errors, shardDisk, firstId);
    }

    /**
     * Overrides or rejects the settings that do not work with replication. In particular, Artemis must never
     * acknowledge a write before it is committed.
     */
    private static void enforceReplicationSettings(Configuration config) {
        if (config.getJournalRetentionLocation() != null) {
            throw new ConfigurationException(
                    "journal-retention-directory cannot be used in a cluster, because it keeps journal"
                            + " files outside the replicated store");
        }
        config.setJournalSyncTransactional(true);
        config.setJournalSyncNonTransactional(true);
        if (config.getJournalPoolFiles() < 0) {
            config.setJournalPoolFiles(JOURNAL_POOL_FILES);
        }
    }

    /** Rejects a changed journal file size. Artemis would treat files of another size as damaged and remove them. */
    static void requireSameFileSize(LeaderFiles files, int bytes) {
        for (var name : files.list(ReplicatedStorageManager.MESSAGES + "/")) {
            var length = files.find(name).map(file -> file.length()).orElse((long) bytes);
            if (name.value().endsWith(".amq") && length != bytes) {
                throw new ConfigurationException(
                        "journal-file-size is " + bytes + ", but the journal of this cluster has files of " + length
                                + " bytes; restore the previous value on all nodes");
            }
        }
    }

    @Override
    public PagingStoreFactory pagingStoreFactory(Engine engine) {
        return new ReplicatedPagingStoreFactory(engine, errors);
    }

    @Override
    public SequentialFileFactory traceFiles(Engine engine) {
        return new ReplicatedFileFactory(errors, "trace", disk.toFile(), ReplicatedFileFactory.WritePolicy.OPTIONAL);
    }

    @Override
    public Path transitDirectory(Engine engine) {
        return disk.resolve(TRANSIT_DIRECTORY);
    }

    @Override
    public NodeManager nodeManager(Engine engine, File directory) {
        return new FixedIdNodeManager(group);
    }
}
