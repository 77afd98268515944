/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.protocol.reconnect.ReconnectRegistry;
import io.quorummq.core.artemis.queue.catalog.DeletionRules;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.thread.Poller;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQUnBlockedException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerSession;

/**
 * Recognizes a request to delete a durable queue that is only a side effect of closing its consumer.
 *
 * <p>Up to version 2.55, Artemis' JMS client treats {@code TOPIC::QUEUE} as a private subscription and deletes the
 * queue right after it has closed the consumer. To unsubscribe or to change a subscription, it always queries the queue
 * before it deletes it. The query is the only difference that the broker can see. If the client reconnects while it
 * closes the consumer or unsubscribes, the request arrives in a session that has seen neither, and fails.
 */
final class ClosedConsumerTracker {
    /** More than one entry is needed only if several threads use the same session at once. */
    private static final int QUEUES_MAX = 16;

    /** A reconnecting client may send the request before it has marked its connection as one of JMS again. */
    private static final Duration MARK_WAIT_MAX = Duration.ofSeconds(1);

    private static final Duration MARK_PERIOD = Duration.ofMillis(10);

    private final ActiveMQServer server;
    private final ServerSession session;
    private final ReconnectRegistry reconnects;
    private final Deque<SimpleString> closed = new ArrayDeque<>(1);
    private final Deque<SimpleString> queried = new ArrayDeque<>(1);

    ClosedConsumerTracker(ActiveMQServer server, ServerSession session, ReconnectRegistry reconnects) {
        this.server = server;
        this.session = session;
        this.reconnects = reconnects;
    }

    synchronized void closed(Queue queue) {
        if (queue.isDurable() && !queue.isTemporary()) {
            add(closed, queue.getName());
        }
    }

    synchronized void queried(SimpleString queue) {
        closed.remove(queue);
        add(queried, queue);
    }

    private static void add(Deque<SimpleString> recent, SimpleString queue) {
        recent.remove(queue);
        recent.addLast(queue);
        if (recent.size() > QUEUES_MAX) {
            recent.removeFirst();
        }
    }

    /** Returns whether the request to delete this queue must be ignored. */
    boolean explainsDeletionOf(SimpleString queue) throws InterruptedException, ActiveMQException {
        synchronized (this) {
            if (closed.contains(queue)) {
                return isJms();
            }
            if (queried.contains(queue) || TenantResolver.isGeneratedName(queue.toString())) {
                return false;
            }
        }
        if (reconnects.hasJustReattached(session.getRemotingConnection())
                && Poller.SYSTEM.until(MARK_WAIT_MAX, MARK_PERIOD, this::isJms)) {
            throw interrupted(queue);
        }
        return false;
    }

    /** The error that the client also throws if it loses its connection while it waits for a response. */
    static ActiveMQException interrupted(SimpleString queue) {
        return new ActiveMQUnBlockedException("a reconnect has interrupted the call for subscription " + queue
                + ", which is unchanged; repeat the call");
    }

    private boolean isJms() {
        return DeletionRules.isJmsSession(server, session);
    }
}
