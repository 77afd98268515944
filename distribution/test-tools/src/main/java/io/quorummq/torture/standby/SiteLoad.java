/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.standby;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.ReceivedMessage;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.thread.Poller;
import io.quorummq.core.thread.Threads;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.localcluster.LocalSites;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clients that use whichever node of either site serves them. Each group of queues is sent to over HTTP, which goes to
 * its shard, and over AMQP, which goes through an outbox. One queue of each group is consumed all the time, and the
 * other only between faults, so that its messages have to survive them.
 */
final class SiteLoad implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SiteLoad.class);
    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final Duration CALL_MAX = Duration.ofSeconds(5);
    private static final int BATCH = 16;

    private final List<LocalNode> nodes;
    private final Map<LocalNode, CmqClient> clients = new HashMap<>();
    private final Credential login;
    private final SiteHistory history;
    private final InstantSource clock;
    private final ExecutorService threads = Threads.cached("site-load");
    private final AtomicLong numbers = new AtomicLong();
    private volatile boolean isDraining;

    /** Works through one node until that fails. */
    private interface Client {
        void use(LocalNode node) throws Exception;
    }

    /**
     * Creates the queues and starts the clients.
     *
     * @param groups the prefix of each group of queues
     */
    SiteLoad(
            LocalCluster cluster,
            LocalSites sites,
            List<String> groups,
            int rate,
            SiteHistory history,
            InstantSource clock) {
        this.history = history;
        this.clock = clock;
        nodes = sites.all();
        login = cluster.access().credential();
        nodes.forEach(node -> clients.put(node, cluster.cmq(node)));
        var pause = Duration.ofSeconds(4L * groups.size()).dividedBy(rate);
        for (var group : groups) {
            for (var isHeld : List.of(true, false)) {
                var queue = group + (isHeld ? "-held" : "-consumed");
                cmq(sites.primary().get(0))
                        .createQueue(queue, Map.of("visibilityTimeout", "5"))
                        .join();
                start(node -> sendOverHttp(node, queue, pause));
                start(node -> sendOverAmqp(node, queue, pause));
                start(node -> consume(node, queue, isHeld));
            }
        }
    }

    private CmqClient cmq(LocalNode node) {
        return Objects.requireNonNull(clients.get(node));
    }

    private void start(Client client) {
        var first = (int) numbers.incrementAndGet();
        threads.execute(() -> {
            for (var turn = first; !threads.isShutdown(); turn++) {
                try {
                    client.use(nodes.get(turn % nodes.size()));
                } catch (Exception e) {
                    LOG.debug("A client turns to the next node", e);
                    LockSupport.parkNanos(PAUSE.toNanos());
                }
            }
        });
    }

    private SiteHistory.Confirmation confirmedBy(LocalNode node) {
        return new SiteHistory.Confirmation(node.label(), clock.instant());
    }

    private static <T> T await(CompletableFuture<T> call) throws Exception {
        return call.get(CALL_MAX.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void sendOverHttp(LocalNode node, String queue, Duration pause) throws Exception {
        while (!threads.isShutdown()) {
            var body = queue + " http " + numbers.incrementAndGet();
            await(cmq(node).sendMessage(queue, body, Duration.ZERO));
            history.sent(body, confirmedBy(node));
            Poller.SYSTEM.sleep(pause);
        }
    }

    private void sendOverAmqp(LocalNode node, String queue, Duration pause) throws Exception {
        var url = "amqp://%s?jms.connectTimeout=%d&jms.requestTimeout=%<d&jms.sendTimeout=%<d&jms.closeTimeout=%<d"
                .formatted(node.at(Port.AMQP), CALL_MAX.toMillis());
        try (var connection = new JmsConnectionFactory(url).createConnection(login.secretId(), login.secretKey())) {
            var session = connection.createSession();
            var producer = session.createProducer(session.createQueue(queue));
            while (!threads.isShutdown()) {
                var body = queue + " amqp " + numbers.incrementAndGet();
                producer.send(session.createTextMessage(body));
                history.sent(body, confirmedBy(node));
                Poller.SYSTEM.sleep(pause);
            }
        }
    }

    private void consume(LocalNode node, String queue, boolean isHeld) throws Exception {
        while (!threads.isShutdown()) {
            var requested = clock.instant();
            var messages = isHeld && !isDraining
                    ? List.<ReceivedMessage>of()
                    : await(cmq(node).batchReceiveMessage(queue, BATCH, Duration.ZERO));
            messages.forEach(message -> history.received(message.body(), requested));
            if (!messages.isEmpty()
                    && await(cmq(node)
                                    .batchDeleteMessage(
                                            queue,
                                            messages.stream()
                                                    .map(ReceivedMessage::receiptHandle)
                                                    .toList()))
                            .isEmpty()) {
                messages.forEach(message -> history.deleted(message.body(), confirmedBy(node)));
            }
            if (messages.size() < BATCH) {
                Poller.SYSTEM.sleep(PAUSE.multipliedBy(3));
            }
        }
    }

    /** Receives everything that has been confirmed so far, and returns the violations. */
    List<String> drain(Duration max) throws InterruptedException {
        var now = clock.instant();
        isDraining = true;
        Poller.SYSTEM.until(max, PAUSE, () -> !history.awaitsAnyFromBefore(now));
        isDraining = false;
        return history.check(now);
    }

    @Override
    public void close() {
        threads.shutdownNow();
        clients.values().forEach(CmqClient::close);
    }
}
