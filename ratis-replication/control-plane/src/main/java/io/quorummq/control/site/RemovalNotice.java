/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.site;

import io.quorummq.control.protocol.Empty;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.peer.NodeAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/** Tells the nodes of a standby that it has been removed, which they could otherwise not tell from the loss of their primary. */
public final class RemovalNotice {
    private static final Duration PERIOD = Duration.ofSeconds(5);

    private final SiteClient client;
    private final Set<NodeAddress> uninformed;
    private long sentAt;

    public RemovalNotice(Site standby, SiteClient client) {
        this.client = client;
        uninformed = new CopyOnWriteArraySet<>(standby.nodes().values());
        sentAt = client.scheduler().nanoTime() - PERIOD.toNanos();
    }

    /** Gives up on an endpoint that now belongs to another standby, which would reject the notice. */
    public void skip(NodeAddress replaced) {
        uninformed.remove(replaced);
    }

    /** Repeats the notice if that is due, and returns whether all nodes have it. Does not block. */
    public boolean deliver() {
        var now = client.scheduler().nanoTime();
        if (now - sentAt >= PERIOD.toNanos()) {
            sentAt = now;
            uninformed.forEach(node ->
                    BackgroundTasks.whenDone(client.send(node, SiteCommand.REMOVE, Empty.INSTANCE), (done, failure) -> {
                        if (failure == null) {
                            uninformed.remove(node);
                        }
                    }));
        }
        return uninformed.isEmpty();
    }
}
