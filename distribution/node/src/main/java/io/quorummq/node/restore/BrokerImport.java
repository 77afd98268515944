/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.restore;

import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.JournalFileSizeUpdater;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.survey.BrokerInventory;
import io.quorummq.core.artemis.survey.BrokerInventoryScanner;
import io.quorummq.core.artemis.survey.SourceBroker;
import io.quorummq.core.artemis.survey.SourceBrokerLocator;
import io.quorummq.core.artemis.survey.SourceBrokerLock;
import io.quorummq.replication.backup.InitialStateImport;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * Imports the messages of a stopped Artemis broker into nodes that have never been started. The broker's files are only
 * read.
 */
public final class BrokerImport implements AutoCloseable {
    /** The free disk space that a node needs to operate, in addition to the imported messages. */
    private static final long SPARE_BYTES = 256L << 20;

    private final SourceBroker broker;
    private final SourceBrokerLock lock;
    private final SortedMap<String, Path> files;
    private final long bytes;

    private BrokerImport(SourceBroker broker, SourceBrokerLock lock) throws IOException {
        this.broker = broker;
        this.lock = lock;
        this.files = broker.files();
        long sum = 0;
        for (var file : files.values()) {
            sum += Files.size(file);
        }
        this.bytes = sum;
    }

    /**
     * Opens an Artemis broker for import and prevents it from starting until this object is closed.
     *
     * @param directory the broker's instance directory or data directory
     * @throws ConfigurationException if the broker is running or cannot be imported
     */
    public static BrokerImport of(Path directory) throws IOException {
        var broker = new SourceBrokerLocator(directory).broker();
        var lock = SourceBrokerLock.of(broker);
        try {
            return new BrokerImport(broker, lock);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /** Returns the stored data that is not imported because it is useful only to the original broker. */
    public List<String> skippedData() {
        return broker.notTaken();
    }

    /** Returns the number of bytes to copy for each node. */
    public long bytes() {
        return bytes;
    }

    /**
     * Reads and counts all messages.
     *
     * @param clock determines which messages are still delayed
     * @throws ConfigurationException if data is corrupt or missing
     */
    public BrokerInventory survey(InstantSource clock) throws IOException {
        return new BrokerInventoryScanner(broker, clock).scan();
    }

    /**
     * Checks the preconditions of {@link #importInto}.
     *
     * @throws ConfigurationException if a node has been started before, or there is not enough disk space
     */
    public void checkPreconditions(List<InstanceDirectory> homes) throws IOException {
        var fileBytes = broker.journalFileBytes();
        var needed = new HashMap<FileStore, Long>();
        for (var home : homes) {
            InstanceRestorer.of(home).requireNew();
            new JournalFileSizeUpdater(home, fileBytes).isUpToDate(); // This throws if the configuration is invalid.
            needed.merge(Files.getFileStore(home.data()), bytes + SPARE_BYTES, Long::sum);
        }
        for (var disk : needed.entrySet()) {
            var free = disk.getKey().getUsableSpace();
            if (free < disk.getValue()) {
                throw new ConfigurationException("the disk of " + homes.get(0).data() + " has " + (free >> 20)
                        + " MB free, but " + (disk.getValue() >> 20) + " MB are needed: " + (bytes >> 20)
                        + " MB of messages for each node, plus working space");
            }
        }
    }

    /**
     * Copies all data into each instance directory. The import can be retried after a failure.
     *
     * @param begun called with each instance directory before copying to it starts
     */
    public void importInto(List<InstanceDirectory> homes, Consumer<InstanceDirectory> begun) throws IOException {
        try (var adoption = new InitialStateImport(files)) {
            for (var home : homes) {
                begun.accept(home);
                new JournalFileSizeUpdater(home, broker.journalFileBytes()).update();
                InstanceRestorer.of(home).importFiles(adoption);
            }
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
