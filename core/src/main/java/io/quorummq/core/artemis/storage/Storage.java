/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.artemis.storage.paging.PagingMemory;
import java.io.File;
import java.nio.file.Path;
import org.apache.activemq.artemis.core.io.IOCriticalErrorListener;
import org.apache.activemq.artemis.core.io.SequentialFileFactory;
import org.apache.activemq.artemis.core.paging.PagingStoreFactory;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.NodeManager;
import org.apache.activemq.artemis.utils.ExecutorFactory;

/**
 * Provides an engine's durable files: its journals, pages and large messages, and the identity of its node. This is the
 * extension point at which replicated files replace Artemis' own. Each method is called once per engine start, before
 * anything is read.
 */
public interface Storage {
    /** The name of the {@link #transitDirectory}. */
    String TRANSIT_DIRECTORY = "transit";

    /**
     * Creates the storage manager for journals and large messages. A commit to the bindings journal must return only
     * when it is durable, because a message may be accepted right after its queue was created.
     */
    StorageManager storageManager(Engine engine);

    /** Creates the factory for page files. */
    PagingStoreFactory pagingStoreFactory(Engine engine);

    /**
     * Creates the file factory for message traces. A write may be rejected when the store is busy, which does not
     * affect anything else.
     */
    SequentialFileFactory traceFiles(Engine engine);

    /** Returns a local directory for temporary files, which need not exist yet and may be shared with other engines. */
    default Path transitDirectory(Engine engine) {
        return engine.server().getConfiguration().getJournalLocation().toPath().resolveSibling(TRANSIT_DIRECTORY);
    }

    /** Creates the node manager, which provides the node's identity and the exclusive right to use these files. */
    NodeManager nodeManager(Engine engine, File directory);

    /** The components of an engine that its storage needs. */
    record Engine(
            ActiveMQServer server,
            ExecutorFactory pageExecutors,
            IOCriticalErrorListener onCriticalError,
            PagingMemory paging,
            FeatureLevel level,
            UnreadableItems unreadableItems) {}
}
