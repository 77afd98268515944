/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.core.thread.Poller;
import io.quorummq.endpoints.ClusterEndpoints;
import io.quorummq.endpoints.RandomNodes;
import io.quorummq.jms.QuorumMqConnectionFactory;
import io.quorummq.openwire.ClassicClient;
import io.quorummq.torture.history.ApplicationHistory;
import io.quorummq.torture.history.ClientLibrary;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * Ordinary applications of each {@link ClientLibrary}, with the manual's URLs. Each has two producers on its own queue,
 * which a REST consumer reads to find out what was stored. A JMS library also has a {@link ListeningApplication}.
 */
public final class ApplicationLoad implements AutoCloseable {
    private static final Duration STOP_MAX = Duration.ofMinutes(5);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(10);
    private static final Duration CONNECT_MAX = Duration.ofSeconds(2);
    private static final Duration RETRY_DELAY = Duration.ofMillis(50);

    /** The REST consumers let some leases expire, so that they also see repeated deliveries. */
    private static final int ABANDON_EVERY = 100;

    private final ClusterEndpoints access;
    private final ApplicationHistory history;
    private final Pace pace;
    private final RandomNodes nodes;
    private final SendPacer pacer;
    private final PauseGate gate = new PauseGate();
    private final LoadWorkerGroup producers;
    private final LoadWorkerGroup readers;
    private final LoadWorkerGroup listeners;
    private final Map<ClientLibrary, String> listenerNames = new ConcurrentHashMap<>();
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_MAX)
            .build();
    private int restClients;
    private int listenersStarted;

    /** Creates the load without starting it. The credential of the endpoints must belong to the default tenant. */
    public ApplicationLoad(
            ClusterEndpoints access, ApplicationHistory history, Pace pace, long seed, LongSupplier nanoTime) {
        this.access = access;
        this.history = history;
        this.pace = pace;
        this.nodes = new RandomNodes(access, seed);
        this.pacer = new SendPacer(pace.sendsPerSecond(), nanoTime);
        this.producers = new LoadWorkerGroup(nanoTime, STOP_MAX);
        this.readers = new LoadWorkerGroup(nanoTime, STOP_MAX);
        this.listeners = new LoadWorkerGroup(nanoTime, STOP_MAX);
    }

    public void start() throws InterruptedException {
        for (var library : ClientLibrary.values()) {
            var queue = rest(library);
            await("create the queue " + nameOf(library), () -> {
                queue.create();
                return true;
            });
            readers.start(nameOf(library) + "-reader", () -> read(queue));
        }
        for (var library : ClientLibrary.JMS) {
            startJmsProducer(library, false);
            startJmsProducer(library, true);
            replaceListeners(library);
        }
        for (var client : List.of(rest(ClientLibrary.REST), rest(ClientLibrary.REST))) {
            var sender = history.sender(ClientLibrary.REST, false);
            producers.start(nameOf(ClientLibrary.REST), () -> produce(sender, client::send));
        }
    }

    /** Starts listeners on a new connection. They have new names, because the previous connection may never close. */
    public void replaceListeners(ClientLibrary library) {
        var name = nameOf(library) + "-" + listenersStarted++;
        var factory = factory(library);
        listenerNames.put(library, name);
        listeners.start(name, () -> {
            try (var application = new ListeningApplication(library, name, factory, access.credential(), history)) {
                do {
                    gate.awaitOpen();
                    application.sendHeartbeat();
                } while (listeners.pause(pace.period().toNanos()) && name.equals(listenerNames.get(library)));
            }
        });
    }

    /** Suspends all requests until {@link #resume} is called. */
    public void pause() {
        gate.close();
    }

    public void resume() {
        gate.open();
    }

    /** Stops sending, receives everything that was stored, and stops all clients. */
    public void drain() throws InterruptedException {
        listenerNames.clear();
        producers.stop();
        for (var library : ClientLibrary.values()) {
            await("drain the queue " + nameOf(library), rest(library)::isEmpty);
        }
        readers.stop();
        listeners.join(CLOSE_MAX);
        listeners.requireNoDeaths();
    }

    @Override
    public void close() {
        List.of(producers, readers, listeners).forEach(LoadWorkerGroup::interrupt);
    }

    private void startJmsProducer(ClientLibrary library, boolean isTransacted) {
        var sender = history.sender(library, isTransacted);
        var link = new LoadJmsConnection(
                factory(library), access.credential(), new ConnectionLossDetector(sender::interrupted));
        producers.start(nameOf(library), () -> {
            try (var client = new JmsSendingClient(link, LoadDestination.queue(nameOf(library)))) {
                produce(sender, body -> {
                    client.recover();
                    if (isTransacted) {
                        client.sendAtomically(List.of(body), Duration.ZERO, () -> {});
                    } else {
                        client.send(body, Duration.ZERO);
                    }
                });
            }
        });
    }

    private void produce(ApplicationHistory.Sender sender, SendCall call) throws InterruptedException {
        while (producers.pause(pacer.reserve(1))) {
            gate.awaitOpen();
            var number = Integer.toString(sender.begin());
            try {
                call.send(number + " ".repeat(pace.bodyLength() - number.length()));
                sender.confirmed();
            } catch (JMSException | IOException e) {
                sender.failed(e);
                producers.pause(RETRY_DELAY.toNanos());
            }
        }
    }

    private void read(RestQueueClient queue) throws InterruptedException {
        var isBehind = false;
        while (readers.pause(isBehind ? 0 : pace.period().toNanos())) {
            gate.awaitOpen();
            try {
                isBehind = readBatch(queue) == RestQueueClient.BATCH_MAX;
            } catch (IOException e) {
                isBehind = false;
                history.threw(ClientLibrary.REST, "consumer", e);
            }
        }
    }

    private int readBatch(RestQueueClient queue) throws IOException, InterruptedException {
        var batch = queue.receive();
        var done = new ArrayList<String>();
        for (var delivery : batch) {
            var number = Integer.parseInt(delivery.body().strip());
            var isFlagged = delivery.receiveCount() > 1;
            history.stored(number, delivery.id(), isFlagged);
            if (isFlagged || number % ABANDON_EVERY != 0) {
                done.add(delivery.receiptHandle());
            }
        }
        queue.delete(done);
        return batch.size();
    }

    private void await(String goal, Poller.Attempt<Boolean, IOException> step) throws InterruptedException {
        var problem = Poller.SYSTEM.poll(
                STOP_MAX,
                RETRY_DELAY.multipliedBy(5),
                () -> {
                    readers.requireNoDeaths();
                    try {
                        return step.run() ? "" : "timed out";
                    } catch (IOException e) {
                        return e.toString();
                    }
                },
                String::isEmpty);
        if (!problem.isEmpty()) {
            throw new LoadFailure("failed to " + goal + " within " + STOP_MAX.toSeconds() + " s: " + problem);
        }
    }

    private ConnectionFactory factory(ClientLibrary library) {
        return nodes.factory(order -> switch (library) {
            case QPID -> new JmsConnectionFactory(order.amqpUri());
            case ARTEMIS -> RandomNodes.core(order);
            case CLASSIC -> ClassicClient.at(order.openWireUri() + "&randomize=false");
            case ADAPTER -> new QuorumMqConnectionFactory(order.adapterUri());
            case REST -> throw new IllegalArgumentException("REST is not a JMS library");
        });
    }

    private RestQueueClient rest(ClientLibrary owner) {
        return new RestQueueClient(http, access, nameOf(owner), restClients++);
    }

    private static String nameOf(ClientLibrary library) {
        return "application-" + library.name().toLowerCase(Locale.ROOT);
    }

    /**
     * The intensity of the load.
     *
     * @param sendsPerSecond the rate of all producers together
     * @param bodyLength the size of their messages, in bytes
     * @param period the time between heartbeats, and between the polls of a REST consumer
     */
    public record Pace(double sendsPerSecond, int bodyLength, Duration period) {}

    private interface SendCall {
        void send(String body) throws JMSException, IOException, InterruptedException;
    }
}
