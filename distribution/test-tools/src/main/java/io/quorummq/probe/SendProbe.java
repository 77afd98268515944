/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.probe;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.thread.Poller;
import io.quorummq.core.thread.Threads;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * Measures how long a tenant cannot send. It keeps one CMQ producer and one AMQP producer sending through each of the given nodes, and they never move to another node. Closing it stops them; their queue remains.
 */
public final class SendProbe implements AutoCloseable {
    /** The queue that the probe creates. */
    public static final String QUEUE = "send-probe";

    private static final Duration PAUSE = Duration.ofMillis(50);
    private static final Duration STOP_MAX = Duration.ofSeconds(10);

    private final ExecutorService threads = Threads.cached("send-probe");
    private final List<ConfirmationGaps> producers = new ArrayList<>();
    private final List<CmqClient> clients = new ArrayList<>();
    private final AtomicLong failures = new AtomicLong();
    private final Credential login;
    private volatile String lastFailure = "none";

    /** Starts the producers. */
    public SendProbe(LocalCluster cluster, List<LocalNode> nodes, Credential login) {
        this.login = login;
        for (var node : nodes) {
            var cmq = cluster.cmq(node, login);
            clients.add(cmq);
            start(gaps -> repeat(
                    gaps, () -> cmq.sendMessage(QUEUE, "probe", Duration.ZERO).get()));
            start(gaps -> sendOverAmqp(node, gaps));
        }
    }

    private void start(Producer producer) {
        var gaps = new ConfirmationGaps(System::nanoTime);
        producers.add(gaps);
        threads.execute(() -> {
            while (!threads.isShutdown()) {
                try {
                    producer.sendUntilFailure(gaps);
                } catch (Exception e) {
                    failures.incrementAndGet();
                    lastFailure = e.toString();
                    LockSupport.parkNanos(PAUSE.toNanos());
                }
            }
        });
    }

    /** The AMQP producers create the queue. */
    private void sendOverAmqp(LocalNode node, ConfirmationGaps gaps) throws Exception {
        try (var connection = new JmsConnectionFactory("amqp://" + node.at(Port.AMQP))
                .createConnection(login.secretId(), login.secretKey())) {
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue(QUEUE));
            repeat(gaps, () -> {
                producer.send(session.createTextMessage("probe"));
                return true;
            });
        }
    }

    private void repeat(ConfirmationGaps gaps, Callable<?> send) throws Exception {
        while (!threads.isShutdown()) {
            var began = System.nanoTime();
            send.call();
            gaps.confirmed(began);
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    /** Waits until every producer has had a send confirmed that began after this call. */
    public void awaitService(Duration max) throws InterruptedException, TimeoutException {
        var since = System.nanoTime();
        if (!Poller.SYSTEM.until(max, PAUSE, () -> producers.stream().allMatch(gaps -> gaps.isServedSince(since)))) {
            throw new TimeoutException("tenant %s could not send for %d s; last failure: %s"
                    .formatted(login.tenant(), max.toSeconds(), lastFailure));
        }
    }

    /** Discards the gaps and failures so far. */
    public void reset() {
        producers.forEach(ConfirmationGaps::reset);
        failures.set(0);
    }

    /** Returns the longest time for which any one producer had no confirmation. */
    public Duration longestGap() {
        return producers.stream()
                .map(ConfirmationGaps::longest)
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Returns the number of failed sends and connection attempts. */
    public long failures() {
        return failures.get();
    }

    @Override
    public void close() {
        threads.shutdown();
        try {
            if (!threads.awaitTermination(STOP_MAX.toSeconds(), TimeUnit.SECONDS)) {
                threads.shutdownNow();
            }
        } catch (InterruptedException e) {
            threads.shutdownNow();
            Thread.currentThread().interrupt();
        }
        clients.forEach(CmqClient::close);
    }

    private interface Producer {
        void sendUntilFailure(ConfirmationGaps gaps) throws Exception;
    }
}
