/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.replication.store.FileId;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.Store;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides read access to this replica's copy of the small replicated files that hold cluster metadata rather than
 * engine data.
 */
public final class ClusterFiles {
    /** The credentials of the cluster. */
    public static final FileName CREDENTIALS = new FileName("cluster/credential");
    /** The nodes that have been admitted to join. */
    public static final FileName ADMISSIONS = new FileName("cluster/admissions");
    /** The shards, their replicas and their tenants. Clusters of earlier versions begin without it. */
    public static final FileName LAYOUT = new FileName("cluster/layout");

    /** The configuration revision that is in effect. Every shard has one once {@code config apply} was used. */
    public static final FileName REVISION = new FileName("cluster/revision");

    /** The configuration record of the most recent leader. */
    public static final FileName CONFIGURATION = new FileName("cluster/configuration");

    /** The console sessions. Earlier versions replicate this file but never read it. */
    public static final FileName SESSIONS = new FileName("cluster/sessions");

    private static final Logger LOG = LoggerFactory.getLogger(ClusterFiles.class);

    private final Supplier<Store> store;

    /**
     * Creates the accessor.
     *
     * @param store supplies the store; throws {@link IllegalStateException} while the store is not open
     */
    public ClusterFiles(Supplier<Store> store) {
        this.store = store;
    }

    /**
     * Returns the ID of a file's current contents, which changes with every update. Returns empty while the store is
     * not open.
     */
    public Optional<FileId> version(FileName name) {
        try {
            var now = store.get();
            return now.redoing() ? Optional.empty() : now.table().find(name);
        } catch (IllegalStateException closed) {
            LOG.trace("Cannot look up {} because the store is not open", name, closed);
            return Optional.empty();
        }
    }

    /** Returns the full text of a file version, or empty if that version no longer exists. */
    public Optional<String> text(FileId version) {
        try {
            var now = store.get();
            var bytes = ByteBuffer.allocate(Math.toIntExact(now.table().length(version)));
            now.read(version, 0, bytes);
            return Optional.of(UTF_8.decode(bytes.flip()).toString());
        } catch (IllegalStateException | IllegalArgumentException goneOrClosed) {
            LOG.debug("File {} was replaced before it could be read", version, goneOrClosed);
            return Optional.empty();
        }
    }

    /** Returns the latest text of a file, or empty if the file does not exist. */
    public Optional<String> text(FileName name) {
        return version(name).flatMap(this::text);
    }
}
