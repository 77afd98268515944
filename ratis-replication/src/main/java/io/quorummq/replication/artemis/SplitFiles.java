/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import io.quorummq.core.artemis.split.JournalPruner;
import io.quorummq.core.artemis.split.SplitSide;
import io.quorummq.replication.artemis.ReplicatedFileFactory.WritePolicy;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.Store;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.activemq.artemis.core.journal.impl.JournalImpl;

/** Divides the engine's replicated files between the two sides of a split. */
public final class SplitFiles {
    private static final int JOURNAL_FILES_MIN = 2;

    private SplitFiles() {}

    /**
     * Returns a filter that rejects the pages of addresses that are known to be the other side's without reading the
     * journals. It is meant for one pass over the files, and is exact only while they do not change.
     */
    public static Predicate<FileName> withoutForeignPages(Store store, SplitSide side) {
        var kept = new HashMap<String, Boolean>();
        return name -> ReplicatedPagingStoreFactory.directoryOf(name)
                .map(directory -> kept.computeIfAbsent(
                        directory,
                        same -> addressOf(store, directory)
                                .filter(side::mayKeepAddress)
                                .isPresent()))
                .orElse(true);
    }

    private static Optional<String> addressOf(Store store, String directory) {
        var table = store.table();
        return table.find(ReplicatedPagingStoreFactory.addressFile(directory)).flatMap(file -> {
            try {
                var bytes = ByteBuffer.allocate(Math.toIntExact(table.length(file)));
                store.read(file, 0, bytes);
                return ReplicatedPagingStoreFactory.addressIn(bytes.flip());
            } catch (IllegalArgumentException | IllegalStateException e) {
                if (table.find(ReplicatedPagingStoreFactory.addressFile(directory))
                        .isPresent()) {
                    throw e;
                }
                return Optional.empty(); // The address has just been deleted.
            }
        });
    }

    /**
     * Deletes the other side's journal records and pages, while no engine runs. A page costs one small operation in the
     * log, and the next checkpoint frees its disk space. A successor can repeat this after any interruption.
     */
    public static void prune(LeaderFiles files, int journalFileBytes, JournalPruner pruner) throws Exception {
        ReplicatedStorage.requireSameFileSize(files, journalFileBytes);
        var errors = new FencingErrorListener(files);
        var bindings = journal(
                errors,
                ReplicatedStorageManager.BINDINGS,
                ReplicatedStorageManager.BINDINGS_FILE_BYTES,
                "activemq-bindings",
                "bindings");
        var messages = journal(errors, ReplicatedStorageManager.MESSAGES, journalFileBytes, "activemq-data", "amq");
        Predicate<String> keptAddresses;
        try {
            bindings.start();
            messages.start();
            keptAddresses = pruner.prune(bindings, messages);
        } finally {
            messages.stop();
            bindings.stop();
        }
        deleteForeignPages(files, keptAddresses);
    }

    /** Creates a journal that neither compacts nor reclaims files, which is left to the engine. */
    private static JournalImpl journal(
            FencingErrorListener errors, String directory, int fileBytes, String prefix, String extension) {
        var files = new ReplicatedFileFactory(errors, directory, new File(directory), WritePolicy.ESSENTIAL);
        var journal = new JournalImpl(fileBytes, JOURNAL_FILES_MIN, -1, 0, 0, files, prefix, extension, 1);
        journal.setAutoReclaim(false);
        return journal;
    }

    private static void deleteForeignPages(LeaderFiles files, Predicate<String> keptAddresses) throws IOException {
        for (var directory : ReplicatedPagingStoreFactory.directories(files)) {
            var addressFile = ReplicatedPagingStoreFactory.addressFile(directory);
            var address = files.readAll(addressFile).flatMap(ReplicatedPagingStoreFactory::addressIn);
            if (address.isPresent() && !keptAddresses.test(address.get())) {
                for (var name : files.list(directory + "/")) {
                    if (!name.equals(addressFile)) {
                        files.find(name).orElseThrow().delete();
                    }
                }
                files.find(addressFile).orElseThrow().delete(); // Last, because it says whose pages these are.
            }
        }
    }
}
