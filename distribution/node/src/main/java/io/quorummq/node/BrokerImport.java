/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.config.Home;
import io.quorummq.config.JournalFileSize;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.survey.OldBroker;
import io.quorummq.core.artemis.survey.OldInstance;
import io.quorummq.core.artemis.survey.StoppedLock;
import io.quorummq.core.artemis.survey.Survey;
import io.quorummq.core.artemis.survey.Surveyor;
import io.quorummq.replication.backup.Adoption;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Consumer;

/** Has nodes that were never started begin with the messages of a stopped Artemis broker, whose files it only reads. */
public final class BrokerImport implements AutoCloseable {
    /** What a node needs beside its messages to get anywhere. */
    private static final long SPARE_BYTES = 256L << 20;

    private final OldBroker broker;
    private final StoppedLock lock;
    private final SortedMap<String, Path> files;
    private final long bytes;

    private BrokerImport(OldBroker broker, StoppedLock lock) throws IOException {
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
     * Keeps the broker from starting until this is closed.
     *
     * @param directory its instance, or its data directory
     * @throws ConfigurationException if it runs, or is none that can be taken over
     */
    public static BrokerImport of(Path directory) throws IOException {
        var broker = new OldInstance(directory).broker();
        var lock = StoppedLock.of(broker);
        try {
            return new BrokerImport(broker, lock);
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    /** What it stored that is of no use without it. */
    public List<String> notTaken() {
        return broker.notTaken();
    }

    /** How much is to be copied for each node. */
    public long bytes() {
        return bytes;
    }

    /**
     * Reads and counts all messages.
     *
     * @param clock tells which are due later
     * @throws ConfigurationException if something is damaged or missing
     */
    public Survey survey(InstantSource clock) throws IOException {
        return new Surveyor(broker, clock).survey();
    }

    /**
     * Finds what would keep {@link #into} from coming to its end.
     *
     * @throws ConfigurationException if a node was started before, or there is too little room
     */
    public void requirePossible(List<Home> homes) throws IOException {
        var fileBytes = broker.journalFileBytes();
        var needed = new HashMap<FileStore, Long>();
        for (var home : homes) {
            Restoration.of(home).requireNew();
            new JournalFileSize(home, fileBytes).isSettled(); // finds a configuration that cannot be used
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
     * Copies all of it into each. After a failure the same can be done again.
     *
     * @param begun gets each home before its turn comes
     */
    public void into(List<Home> homes, Consumer<Home> begun) throws IOException {
        try (var adoption = new Adoption(files)) {
            for (var home : homes) {
                begun.accept(home);
                new JournalFileSize(home, broker.journalFileBytes()).settle();
                Restoration.of(home).with(adoption);
            }
        }
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
