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
 * Makes a Raft vote survive a power failure and a full disk. Ratis writes the term and the vote to a temporary file and
 * renames it, but never fsyncs the directory, so a node could forget its vote and vote twice in one term. Ratis also
 * renames the new file if the disk had no space for its contents, after which the node has lost its vote and cannot
 * start.
 *
 * <p>Ratis accesses that file through a single reference that has no setter. This class uses reflection to replace it
 * with a correct implementation. If a later version of Ratis has no such reference, the node refuses to start.
 */
public final class VoteDurability {
    private static final String FILE = "raft-meta";

    private VoteDurability() {}

    /**
     * Makes the existing metadata durable, and ensures that later metadata is durable before {@code persist} returns.
     *
     * @param failed receives the reason when a vote could not be made durable; the process must not continue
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
        @SuppressWarnings("unchecked")
        var reference = (AtomicReference<RaftStorageMetadataFile>)
                RatisFields.META_FILE_REFERENCE.get(RatisFields.META_FILE.get(storage));
        reference.set(durable);
        if (storage.getMetadataFile() != durable) {
            throw new IllegalStateException(
                    "cannot make the Raft vote durable: use the version of Ratis that is shipped with QuorumMQ");
        }
        sync.run();
    }

    /** Fsyncs a directory, which makes its entries durable. */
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

        /** Formats the metadata in the way that Ratis reads it at the next start. */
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
