/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static io.quorummq.rest.http.CmqFixture.CREDENTIAL;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.ShardLeader;
import io.quorummq.rest.request.RequestRouter;
import io.quorummq.rest.transport.RestSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Two HTTP servers in one JVM that share one broker, which is active on whichever of them is the leader, if any. */
final class TwoNodeFixture implements AutoCloseable {
    final ManualClock clock = new ManualClock(CmqFixture.NOON);
    final InMemoryBroker broker = new InMemoryBroker(clock);
    final AtomicInteger forwarded = new AtomicInteger();
    final Node first;
    final Node second;

    private volatile ForwardingLink link = (request, to) -> to.requests.handleForwarded(0, request);
    private @Nullable Node leading;
    private CompletableFuture<Void> change = new CompletableFuture<>();

    TwoNodeFixture(Map<String, String> properties) {
        first = new Node(properties);
        second = new Node(properties);
        setLeader(first);
    }

    TwoNodeFixture() {
        this(Map.of());
    }

    /** Makes the given node the leader. Null means that there is no leader. */
    void setLeader(@Nullable Node next) {
        CompletableFuture<Void> changed;
        synchronized (this) {
            leading = next;
            changed = change;
            change = new CompletableFuture<>();
        }
        changed.complete(null);
    }

    /** Replaces the link that forwards requests between the nodes. */
    void setLink(ForwardingLink another) {
        link = another;
    }

    @Override
    public void close() {
        first.server.close();
        second.server.close();
    }

    private synchronized Optional<Node> leading() {
        return Optional.ofNullable(leading);
    }

    private synchronized CompletableFuture<Void> nextChange() {
        return change;
    }

    interface ForwardingLink {
        CompletableFuture<byte[]> carry(byte[] request, Node to);
    }

    final class Node implements ShardLeader {
        final SimpleMeterRegistry registry = new SimpleMeterRegistry();
        final RequestRouter requests;
        final CmqHttpServer server;
        final CmqCaller caller;

        Node(Map<String, String> properties) {
            var all = new HashMap<>(properties);
            all.putIfAbsent("port", "0");
            var settings = RestSettings.of(all, MemoryBudget.ofThisProcess());
            requests = new RequestRouter(
                    settings.requests(),
                    new CmqQueueService(this::broker, settings.limits()),
                    this,
                    new JsonResponseCodec(settings.gatewayErrors()),
                    new Random(1),
                    registry);
            server = new CmqHttpServer(
                    settings,
                    requests,
                    id -> Optional.of(CREDENTIAL)
                            .filter(known -> known.secretId().equals(id)),
                    clock);
            server.start();
            caller = new CmqCaller(server.endpoints().get(0), clock);
        }

        @Override
        public Optional<Broker> broker() {
            return leading().filter(node -> node == this).map(node -> broker);
        }

        @Override
        public Optional<CompletableFuture<byte[]>> forward(byte[] request) {
            return leading().filter(node -> node != this).map(node -> {
                forwarded.incrementAndGet();
                return link.carry(request, node);
            });
        }

        @Override
        public CompletableFuture<Void> nextLeaderChange() {
            return nextChange();
        }

        double count(String outcome) {
            return registry.get("quorummq.cmq.forwarded")
                    .tag("outcome", outcome)
                    .counter()
                    .count();
        }

        double waitingForLeader() {
            return registry.get("quorummq.cmq.waiting.for.leader").gauge().value();
        }
    }
}
