/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import io.quorummq.replication.leadership.LeaderFiles;
import org.apache.activemq.artemis.core.io.IOCriticalErrorListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this node step down when its engine cannot read or write its files, so that the cluster fails over to another
 * node. Once the Raft log is fenced (closed to writes from this node), such failures are expected, because the engine
 * is being stopped.
 */
final class FencingErrorListener implements IOCriticalErrorListener {
    private static final Logger LOG = LoggerFactory.getLogger(FencingErrorListener.class);

    private final LeaderFiles files;

    FencingErrorListener(LeaderFiles files) {
        this.files = files;
    }

    LeaderFiles files() {
        return files;
    }

    @Override
    public boolean isPreviouslyFailed() {
        return files.isFenced();
    }

    @Override
    public void onIOException(Throwable failure, @Nullable String message, @Nullable String file) {
        if (files.isFenced()) {
            LOG.debug("I/O on {} failed after this node stopped being the leader: {}", file, message);
            return;
        }
        LOG.error(
                "Critical I/O error on {}: {}. This node will step down as leader.",
                file == null ? "the broker's files" : file,
                message,
                failure);
        files.fence("critical I/O error in the broker: " + message);
    }
}
