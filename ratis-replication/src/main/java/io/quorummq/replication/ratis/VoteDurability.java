/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import io.quorummq.core.file.SyncedFiles;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Makes a vote survive a power cut and a full disk. Ratis writes the file with term and vote aside and renames it, but never fsyncs
 * the directory, so a node could forget its vote and vote twice in one term. And it renames the new file also when it found no room for
 * what is in it: the node forgot its vote, and could not start any more.
 *
 * <p>Ratis reads and writes that file through one reference, which has no setter: it is replaced by reflection by one that
 * does it right. If a later Ratis has no such reference, the node refuses to start.
 */
public final class VoteDurability {
    private static final String FILE = "raft-meta";

    private VoteDurability() {}

    /**
     * Makes the metadata that are there durable, and all later ones before {@code persist} returns.
     *
     * @param failed hears why a vote could not be made durable: the process must not go on
     */
    public static void install(RaftStorage storage, BiConsumer<String, IOException> failed) throws IOException {
        var directory = storage.getStorageDir().getCurrentDir().toPath();
        install(storage, failed, () -> SyncedFiles.syncDirectory(directory));
    }

    static void install(RaftStorage storage, BiConsumer<String, IOException> failed, DirectorySync sync)
            throws IOException {
        var durable = new DurableMetadataFile(
                storage.getStorageDir().getCurrentDir().toPath().resolve(FILE),
                storage.getMetadataFile().getMetadata(),
                sync,
                failed);
        try {
            var holder = storage.getClass().getDeclaredField("metaFile");
            holder.setAccessible(true);
            var metaFile = holder.get(storage);
            var reference = metaFile.getClass().getDeclaredField("ref");
            reference.setAccessible(true);
            @SuppressWarnings("unchecked")
            var ref = (AtomicReference<RaftStorageMetadataFile>) reference.get(metaFile);
            ref.set(durable);
        } catch (ReflectiveOperationException | ClassCastException e) {
            throw new IllegalStateException(
                    "cannot make the Raft vote durable: this version of Ratis stores it differently", e);
        }
        if (storage.getMetadataFile() != durable) {
            throw new IllegalStateException("Ratis does not use the durable vote file");
        }
        sync.run();
    }

    /** Makes the names in a directory durable. */
    interface DirectorySync {
        void run() throws IOException;
    }

    private static final class DurableMetadataFile implements RaftStorageMetadataFile {
        private final Path file;
        private final DirectorySync sync;
        private final BiConsumer<String, IOException> failed;
        private RaftStorageMetadata metadata;

        DurableMetadataFile(
                Path file, RaftStorageMetadata metadata, DirectorySync sync, BiConsumer<String, IOException> failed) {
            this.file = file;
            this.metadata = metadata;
            this.sync = sync;
            this.failed = failed;
        }

        @Override
        public synchronized RaftStorageMetadata getMetadata() {
            return metadata;
        }

        @Override
        public synchronized void persist(RaftStorageMetadata changed) throws IOException {
            if (changed.equals(metadata)) {
                return;
            }
            try {
                SyncedFiles.replace(file, text(changed).getBytes(StandardCharsets.UTF_8));
                sync.run();
            } catch (IOException e) {
                failed.accept("the vote " + changed + " could not be made durable in " + file, e);
                throw e;
            }
            metadata = changed;
        }

        /** As Ratis reads it at the next start. */
        private static String text(RaftStorageMetadata metadata) throws IOException {
            var properties = new Properties();
            properties.setProperty("term", Long.toString(metadata.getTerm()));
            properties.setProperty("votedFor", metadata.getVotedFor().toString());
            var text = new StringWriter();
            properties.store(text, null);
            return text.toString();
        }
    }
}
