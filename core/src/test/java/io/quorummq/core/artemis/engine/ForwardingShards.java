/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.artemis.feature.outbox.ShardTransport;
import io.quorummq.core.artemis.tenant.TestRanges;
import io.quorummq.core.queue.OutboxStatus;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Two engines that share the default tenant and forward to each other. The owner has the names that begin with "far". */
public final class ForwardingShards implements AutoCloseable {
    public final TestEngine owner;
    public TestEngine source;

    /** The batches that the source has sent. */
    public final List<byte[]> batches = new CopyOnWriteArrayList<>();

    public volatile Network network = Network.WORKING;

    /** Whether the source can ask the owner about a name. If not, it confirms every send and the owner rejects it later. */
    public volatile boolean answersQueries = true;

    /** The state of the network between the shards. */
    public enum Network {
        WORKING,
        LOSING_REQUESTS,
        LOSING_RESPONSES
    }

    public ForwardingShards(Path directory, Function<Path, TestEngine> engines) throws IOException {
        owner = spread(
                engines.apply(Files.createDirectory(directory.resolve("owner"))).asShard(1));
        owner.credentials().put(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.withNear("far"));
        source = spread(engines.apply(Files.createDirectory(directory.resolve("source"))));
        connect();
    }

    private static TestEngine spread(TestEngine engine) {
        var tenant = new Tenant(TenantName.DEFAULT, Map.of(), 1, 0).withSpread(true);
        TestRanges.store(engine.broker().tenants().orElseThrow(), TestRanges.withPrefix(tenant, "far", 1));
        return engine;
    }

    public void restart(TestEngine engine) {
        engine.restart();
        connect();
    }

    /** Replaces the source with an engine that has none of its data. */
    public void replaceSource(TestEngine empty) {
        source.close();
        source = spread(empty);
        connect();
    }

    private void connect() {
        var transport = new ShardTransport() {
            @Override
            public int shardOf(TenantName tenant, String name) {
                return name.startsWith("far") ? 1 : 0;
            }

            @Override
            public CompletableFuture<byte[]> send(int shard, byte[] batch) {
                var now = network;
                if (now == Network.LOSING_REQUESTS) {
                    return CompletableFuture.failedFuture(new IOException("the request was lost"));
                }
                if (shard == 1) {
                    batches.add(batch);
                }
                var response = (shard == 1 ? owner : source)
                        .engine()
                        .outboxes()
                        .receive(batch)
                        .orTimeout(5, TimeUnit.SECONDS);
                return now == Network.WORKING
                        ? response
                        : response.thenCompose(
                                lost -> CompletableFuture.failedFuture(new IOException("the response was lost")));
            }
        };
        for (var shard : List.of(source, owner)) {
            shard.engine().outboxes().connect(transport);
            shard.engine()
                    .remote()
                    .connect((to, request) -> answersQueries
                            ? (to == 1 ? owner : source)
                                    .running()
                                    .remote()
                                    .receive(request)
                                    .orTimeout(5, TimeUnit.SECONDS)
                            : CompletableFuture.failedFuture(new IOException("the request was lost")));
        }
    }

    /** Waits until both engines have forwarded everything. */
    public void awaitForwarded() {
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> {
                    assertThat(source.broker().outboxes()).isEmpty();
                    assertThat(owner.broker().outboxes()).isEmpty();
                });
    }

    /** Waits until an outbox of the source reports an error that contains the text, and returns that outbox. */
    public OutboxStatus awaitError(String text) {
        return await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(30))
                .until(
                        () -> source.broker().outboxes().stream()
                                .filter(outbox -> outbox.lastError().orElse("").contains(text))
                                .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    /** Sends text messages from the source in one transaction. */
    public void send(String queue, List<String> bodies) throws JMSException {
        try (var connection = source.core()) {
            var session = connection.createSession(true, Session.SESSION_TRANSACTED);
            send(session, queue, bodies);
            session.commit();
        }
    }

    public static void send(Session session, String queue, List<String> bodies) throws JMSException {
        var producer = session.createProducer(session.createQueue(queue));
        for (var body : bodies) {
            producer.send(session.createTextMessage(body));
        }
    }

    /** Receives all messages of one of the owner's queues, which must have at least the given number. */
    public List<String> drain(String queue, int atLeast) throws JMSException {
        var bodies = new ArrayList<String>();
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(30))
                .until(() -> owner.gate(queue) != null && owner.gate(queue).getMessageCount() >= atLeast);
        awaitForwarded();
        try (var connection = owner.core()) {
            var session = connection.createSession(false, Session.DUPS_OK_ACKNOWLEDGE);
            var stored = owner.counts(queue).active();
            var consumer = session.createConsumer(session.createQueue(queue));
            while (bodies.size() < stored) {
                bodies.add(consumer.receive(30_000).getBody(String.class));
            }
        }
        return bodies;
    }

    public static List<String> numbered(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    @Override
    public void close() {
        source.close();
        owner.close();
    }
}
