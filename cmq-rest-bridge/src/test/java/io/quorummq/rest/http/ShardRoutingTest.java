/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.ShardLeader;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.rest.request.RequestRouter;
import io.quorummq.rest.transport.RestSettings;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how a node with three shards chooses the shard of a request. Tenant a is on shard 1, and tenant b on shard 2. */
final class ShardRoutingTest {
    private static final String OPERATOR = CmqFixture.CREDENTIAL.secretId();
    private static final String OF_A = "AKIDa";
    private static final String OF_B = "AKIDb";
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final ManualClock clock = new ManualClock(CmqFixture.NOON);
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final Map<TenantName, Integer> layout =
            new ConcurrentHashMap<>(Map.of(new TenantName("a"), 1, new TenantName("b"), 2));
    private final Set<Integer> leaderless = ConcurrentHashMap.newKeySet();
    private final List<InMemoryBroker> brokers = new ArrayList<>();
    private FakeDirectory directory;
    private CmqHttpServer server;
    private CmqCaller caller;

    @BeforeEach
    void start() {
        var settings = RestSettings.of(
                Map.of("port", "0", "max-waiting-requests", "6", "max-body-memory-bytes", "1200000"),
                MemoryBudget.ofThisProcess());
        var tenants = Map.of(OPERATOR, "default", OF_A, "a", OF_B, "b");
        directory = new FakeDirectory(id -> Optional.ofNullable(tenants.get(id))
                .map(tenant -> new Credential(id, CmqFixture.CREDENTIAL.secretKey())
                        .withFullAccess()
                        .withTenant(tenant)));
        var credentials = directory.credentials();
        var requests = new RequestRouter(
                settings.requests(),
                credentials,
                tenant -> layout.getOrDefault(tenant, 0),
                new JsonResponseCodec(false),
                new Random(1),
                registry);
        for (int shard : List.of(0, 1, 2)) {
            var broker = new InMemoryBroker(clock);
            brokers.add(broker);
            var leader = ShardLeader.singleNode(
                    () -> leaderless.contains(shard) ? Optional.empty() : Optional.<Broker>of(broker));
            requests.addShard(new CmqQueueService(leader::broker, settings.limits()), leader);
        }
        server = new CmqHttpServer(settings, requests, credentials, clock);
        server.start();
        caller = new CmqCaller(server.endpoints().get(0), clock);
    }

    @AfterEach
    void close() {
        server.close();
    }

    @Test
    void requestGoesToTheShardOfItsCredentialOrOfAnOperatorsTenantParameter() {
        create(OPERATOR, "own").join();
        create(OF_A, "of-a").join();
        caller.call("CreateQueue", "queueName", "for-b", "tenant", "b");
        caller.call("CreateQueue", "queueName", "not-for-b", "tenant", "b", "SecretId", OF_A);

        assertThat(queuesOn(0)).containsExactly("own");
        assertThat(queuesOn(1)).containsExactly("not-for-b", "of-a");
        assertThat(queuesOn(2)).containsExactly("for-b");
    }

    @Test
    void requestOfAnExternalUserGoesToTheShardOfItsTenant() {
        assertThat(rest("alice:wonder", "PUT", "/queues/of-alice", ""))
                .succeedsWithin(PATIENCE)
                .isEqualTo(201);

        assertThat(queuesOn(1)).containsExactly("of-alice");
    }

    @Test
    void requestsThatWaitForTheDirectoryLeaveMemoryForBuiltInCredentials() {
        create(OF_A, "orders").join();
        var path = "/queues/orders/messages";
        var large = "x".repeat(200_000);
        directory.freeze();

        var external = IntStream.range(0, 8)
                .mapToObj(i -> rest("alice:wonder", "POST", path, large))
                .toList();

        assertThat(rest(OF_A + ":" + CmqFixture.CREDENTIAL.secretKey(), "POST", path, "x".repeat(60_000)))
                .succeedsWithin(PATIENCE)
                .isEqualTo(201);
        assertThat(external).noneMatch(CompletableFuture::isDone);
        await().until(() -> {
            directory.timeOut();
            return external.stream().allMatch(CompletableFuture::isDone);
        });
        assertThat(external.stream().map(CompletableFuture::join)).containsOnly(503);
    }

    /** Completes with the status of a request to the REST API. */
    private CompletableFuture<Integer> rest(String login, String method, String path, String body) {
        var request = HttpRequest.newBuilder(server.endpoints().get(0).resolve("/api/v1" + path))
                .version(HttpClient.Version.HTTP_1_1)
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)))
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.discarding())
                .thenApply(HttpResponse::statusCode);
    }

    @Test
    void waitingRequestFollowsItsTenantToAnotherShard() {
        leaderless.add(1);
        var waiting = create(OF_A, "moved");
        await().until(() -> waitingForLeader() == 1);

        layout.put(new TenantName("a"), 2);

        assertThat(waiting.join()).containsEntry("code", 0L);
        assertThat(queuesOn(2)).containsExactly("moved");
    }

    @Test
    void requestsForAnUnavailableShardLeaveRoomForThoseOfOtherShards() {
        leaderless.addAll(Set.of(0, 1));
        var waiting = new ArrayList<>(List.of(create(OF_A, "first"), create(OF_A, "second")));
        await().until(() -> waitingForLeader() == 2);

        assertThat(create(OF_A, "third").join()).containsEntry("code", 4480L);
        assertThat(create(OF_B, "served").join()).containsEntry("code", 0L);
        waiting.add(create(OPERATOR, "own"));
        await().until(() -> waitingForLeader() == 3);

        leaderless.clear();
        assertThat(waiting).allSatisfy(reply -> assertThat(reply.join()).containsEntry("code", 0L));
    }

    @Test
    void bodiesThatWaitForOneShardUseOnlyItsShareOfTheMemory() {
        leaderless.add(1);
        var large = caller.callAsync("CreateQueue", "queueName", "q", "SecretId", OF_A, "pad", "x".repeat(250_000));
        await().until(() -> waitingForLeader() == 1);

        assertThat((String) create(OF_A, "next").join().get("message")).contains("too many large requests");

        leaderless.clear();
        assertThat(large.join()).containsEntry("code", 0L);
    }

    private CompletableFuture<Map<String, Object>> create(String secretId, String queue) {
        return caller.callAsync("CreateQueue", "queueName", queue, "SecretId", secretId);
    }

    private List<String> queuesOn(int shard) {
        return brokers.get(shard).queues().stream()
                .map(queue -> queue.name().value())
                .sorted()
                .toList();
    }

    private double waitingForLeader() {
        return registry.get("quorummq.cmq.waiting.for.leader").gauge().value();
    }
}
