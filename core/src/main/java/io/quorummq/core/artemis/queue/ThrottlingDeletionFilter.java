/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import java.util.Map;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.persistence.StorageManager;
import org.apache.activemq.artemis.selector.filter.Filterable;
import org.jspecify.annotations.Nullable;

/**
 * A filter that throttles a bulk deletion by periodically waiting for storage. Artemis reads pages as fast as it can,
 * and each message stays on the heap until its deletion is stored. The filter is the only callback that Artemis invokes
 * for every message.
 */
final class ThrottlingDeletionFilter implements Filter {
    private static final long UNSTORED_BYTES_MAX = 16 << 20;
    private static final long WAIT_MILLIS_MAX = 20_000;

    private final GateQueue queue;
    private final StorageManager storage;
    private final @Nullable Filter wanted;
    private long unstoredBytes;
    private boolean isWaitedInVain;

    ThrottlingDeletionFilter(GateQueue queue, StorageManager storage, @Nullable Filter wanted) {
        this.queue = queue;
        this.storage = storage;
        this.wanted = wanted;
    }

    @Override
    public boolean match(Message message) {
        if (wanted != null && !wanted.match(message)) {
            return false;
        }
        // Messages matched under the queue's lock are on the heap anyway, and the operations to wait for need that
        // lock.
        if (!Thread.holdsLock(queue)) {
            unstoredBytes += message.getMemoryEstimate();
            if (unstoredBytes > UNSTORED_BYTES_MAX && !isWaitedInVain) {
                unstoredBytes = 0;
                isWaitedInVain = !awaitStored();
            }
        }
        return true;
    }

    /**
     * Waits for pending storage operations and returns whether they completed. A failure is left for the deletion's
     * next commit to report, because throwing here would leave a transaction open.
     */
    private boolean awaitStored() {
        try {
            return storage.waitOnOperations(WAIT_MILLIS_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (Exception failed) {
            return false;
        }
    }

    @Override
    public boolean match(Map<String, String> properties) {
        return wanted == null || wanted.match(properties);
    }

    @Override
    public boolean match(Filterable filterable) {
        return wanted == null || wanted.match(filterable);
    }

    @Override
    public SimpleString getFilterString() {
        return wanted == null ? SimpleString.of("TRUE") : wanted.getFilterString();
    }
}
