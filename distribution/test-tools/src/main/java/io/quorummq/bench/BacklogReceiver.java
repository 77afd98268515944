/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.thread.Poller;
import io.quorummq.localcluster.LocalNode;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.jspecify.annotations.Nullable;

/** Consumes the messages of a {@link BenchBacklog} over AMQP and records them in its ledger. */
final class BacklogReceiver {
    private static final int PREFETCH_MESSAGES_MAX = 1000;
    private static final int PREFETCH_BYTES_TOTAL = 32 << 20;
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final int QUIET_POLLS_MAX = 120;

    private final Credential login;
    private final BacklogLedger ledger;
    private final Consumer<String> progress;

    BacklogReceiver(Credential login, BacklogLedger ledger, Consumer<String> progress) {
        this.login = login;
        this.ledger = ledger;
        this.progress = progress;
    }

    /**
     * Consumes one message, reconnecting while there is no leader, and returns the {@link System#nanoTime} of its
     * arrival. The acknowledgement is committed, so a later failover cannot redeliver the message.
     */
    long takeOne(LocalNode through, String queue) throws Exception {
        var begun = System.nanoTime();
        var lastFailure = "none";
        while (System.nanoTime() - begun < WAIT_MAX.toNanos()) {
            Message message = null;
            try (var connection = connect(through, 1)) {
                connection.start();
                var session = connection.createSession(Session.SESSION_TRANSACTED);
                message = session.createConsumer(session.createQueue(queue)).receive(WAIT_MAX.toMillis());
                if (message != null) {
                    var arrived = System.nanoTime();
                    ledger.received(JmsConsumer.stampOf(message));
                    session.commit();
                    return arrived;
                }
            } catch (JMSException e) {
                if (message != null) {
                    throw e; // The commit may or may not have taken effect, so the ledger cannot be kept.
                }
                lastFailure = FailureFormatter.text(e);
            }
            Poller.SYSTEM.sleep(RETRY_PAUSE);
        }
        throw new IOException("queue %s delivered no message for %d s; last failure: %s"
                .formatted(queue, WAIT_MAX.toSeconds(), lastFailure));
    }

    /** Consumes until as many messages have arrived as were sent and the queues are empty, or until no more arrive. */
    void drain(LocalNode through, List<String> queues, int messageBytes, Callable<Boolean> areEmpty) throws Exception {
        AtomicReference<@Nullable JMSException> failure = new AtomicReference<>();
        var prefetch = Math.min(PREFETCH_MESSAGES_MAX, 1 + PREFETCH_BYTES_TOTAL / queues.size() / messageBytes);
        try (var connection = connect(through, prefetch)) {
            connection.setExceptionListener(failure::set);
            var session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
            for (var queue : queues) {
                session.createConsumer(session.createQueue(queue)).setMessageListener(message -> {
                    try {
                        ledger.received(JmsConsumer.stampOf(message));
                    } catch (JMSException e) {
                        failure.set(e);
                    }
                });
            }
            connection.start();
            for (var quietPolls = 0; quietPolls < QUIET_POLLS_MAX; ) {
                var before = ledger.balance().received();
                // The broker is asked before the pause, so that a surplus message in transit is still recorded.
                var isDone = before >= ledger.balance().sent() && areEmpty.call();
                Poller.SYSTEM.sleep(POLL);
                var now = ledger.balance();
                var cause = failure.get();
                if (cause != null) {
                    throw new IOException("failed to drain the backlog: " + FailureFormatter.text(cause), cause);
                }
                if (isDone || now.received() > now.sent()) {
                    return;
                }
                progress.accept(String.format(Locale.ROOT, "%,d of %,d messages received", now.received(), now.sent()));
                quietPolls = now.received() == before ? quietPolls + 1 : 0;
            }
        }
        if (ledger.balance().isClean()) {
            throw new IOException("all messages of the backlog were received, but the broker still counts some");
        }
    }

    private Connection connect(LocalNode node, int prefetch) throws JMSException {
        return new JmsConnectionFactory("amqp://" + node.at(Port.AMQP) + "?jms.prefetchPolicy.all=" + prefetch)
                .createConnection(login.secretId(), login.secretKey());
    }
}
