/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.replication.store.FileId;
import io.quorummq.replication.store.FileName;
import io.quorummq.replication.store.Store;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The small replicated files that belong to the cluster and not to the engine, as this replica has them. */
final class ClusterFiles {
    /** Who may use the cluster. */
    static final FileName CREDENTIALS = new FileName("cluster/credential");
    /** Nodes that may join. */
    static final FileName ADMISSIONS = new FileName("cluster/admissions");
    /** What the last leader's configuration was like. */
    static final FileName CONFIGURATION = new FileName("cluster/configuration");

    /** Who is logged in to the console. Earlier versions replicate it and never read it. */
    static final FileName SESSIONS = new FileName("cluster/sessions");

    private static final Logger LOG = LoggerFactory.getLogger(ClusterFiles.class);

    private final Supplier<Store> store;

    /** @param store fails with {@link IllegalStateException} while it is not open */
    ClusterFiles(Supplier<Store> store) {
        this.store = store;
    }

    /** The identity of the bytes that a name stands for: another one after every change. Empty while the files are not open. */
    Optional<FileId> version(FileName name) {
        try {
            var now = store.get();
            return now.redoing() ? Optional.empty() : now.table().find(name);
        } catch (IllegalStateException closed) {
            LOG.trace("Cannot look up {} because the store is not open", name, closed);
            return Optional.empty();
        }
    }

    /** The whole text of a version; empty when it is gone. */
    Optional<String> text(FileId version) {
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

    /** The newest text of a name; empty when there is none. */
    Optional<String> text(FileName name) {
        return version(name).flatMap(this::text);
    }
}
