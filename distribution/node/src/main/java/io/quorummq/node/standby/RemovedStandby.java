/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import io.quorummq.control.site.RemovalNotice;
import io.quorummq.control.site.SiteClient;
import io.quorummq.replication.peer.NodeAddress;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Keeps the certificate of a removed standby until all of its nodes have the {@link RemovalNotice}. */
final class RemovedStandby implements AutoCloseable {
    private static final Duration NOTICE_MAX = Duration.ofDays(30);

    private final SiteFiles files;
    private final SiteClient client;
    private final RemovalNotice notice;

    RemovedStandby(SiteFiles files) {
        this.files = files;
        client = files.connect(Runnable::run);
        notice = new RemovalNotice(files.state().other(), client);
    }

    /**
     * Returns true when the notice is delivered or has expired, and its files are deleted.
     *
     * @param replaced the endpoints at which nodes of the current standby have responded
     */
    boolean tell(Instant now, List<NodeAddress> replaced) throws IOException {
        replaced.forEach(notice::skip);
        var isOver = notice.deliver() || now.isAfter(files.changedAt().plus(NOTICE_MAX));
        if (isOver) {
            files.deleteAll();
        }
        return isOver;
    }

    @Override
    public void close() {
        client.close();
    }
}
