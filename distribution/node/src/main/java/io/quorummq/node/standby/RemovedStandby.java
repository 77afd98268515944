/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.standby;

import io.quorummq.control.site.RemovalNotice;
import io.quorummq.control.site.SiteClient;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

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

    /** Returns true when the notice is delivered or has expired, and its files are deleted. */
    boolean tell(Instant now) throws IOException {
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
