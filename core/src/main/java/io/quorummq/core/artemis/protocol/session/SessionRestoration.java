/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.thread.Poller;
import java.time.Duration;
import java.util.List;
import org.apache.activemq.artemis.api.core.client.ClientSession;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether the Artemis JMS client has created a session again after a reconnect. It marks a new connection as one of
 * JMS before it creates the application's sessions, but a restored connection afterward.
 */
final class SessionRestoration {
    /** The application's first requests can overtake the mark. */
    private static final Duration MARK_WAIT_MAX = Duration.ofSeconds(1);

    private static final Duration MARK_PERIOD = Duration.ofMillis(10);

    private final ActiveMQServer server;
    private final ServerSession session;
    private final long createdNanos = System.nanoTime();
    private volatile @Nullable Long markedNanos;

    SessionRestoration(ActiveMQServer server, ServerSession session) {
        this.server = server;
        this.session = session;
    }

    void onMetaData(String key) {
        if (markedNanos == null && key.equals(ClientSession.JMS_SESSION_IDENTIFIER_PROPERTY)) {
            markedNanos = System.nanoTime();
        }
    }

    /** Blocks for a moment if the connection has no mark. */
    boolean isRestored() throws InterruptedException {
        return Poller.SYSTEM.until(MARK_WAIT_MAX, MARK_PERIOD, () -> !marks().isEmpty())
                && marks().stream().allMatch(mark -> mark - createdNanos > 0);
    }

    private List<Long> marks() {
        return server.getSessions(session.getConnectionID().toString()).stream()
                .<Long>mapMulti((other, marks) -> {
                    var mark = other instanceof TenantSession sibling
                            ? sibling.subscriptions().restoration().markedNanos
                            : null;
                    if (mark != null) {
                        marks.accept(mark);
                    }
                })
                .toList();
    }
}
