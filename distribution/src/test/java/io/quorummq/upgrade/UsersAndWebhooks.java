/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Checks that an upgrade changes nobody's {@linkplain AccessTable access}, and that the webhooks of restricted users get
 * every confirmed message. The tenant "team" is on a second shard, and each shard has a topic that is in use throughout.
 */
final class UsersAndWebhooks {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final long PUBLISH_PERIOD_MILLIS = 200;
    private static final List<String> TENANTS = List.of("default", "team");
    private static final String KEY = "keyOfTheApplications";

    private final boolean hasSettings;
    private final StoredPushEndpoint endpoint = new StoredPushEndpoint(0);
    private final ScheduledExecutorService publisher = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger attempts = new AtomicInteger();
    private final Set<String> expectedPushes = ConcurrentHashMap.newKeySet();
    private final Set<String> rejections = ConcurrentHashMap.newKeySet();
    private Credential administrator;

    UsersAndWebhooks(boolean hasSettings) {
        this.hasSettings = hasSettings;
    }

    /** Is called before the first start of the nodes. */
    void configure(LocalCluster cluster) throws IOException {
        cluster.disableLeaderBalancing();
        for (var node : cluster.nodes()) {
            Files.write(
                    node.home().resolve("etc/credential"),
                    Files.readAllBytes(AccessTable.USERS),
                    StandardOpenOption.APPEND);
            var brokerXml = new BrokerXmlEditor(node.home());
            brokerXml.replace("push.allowed.networks:", "push.allowed.networks:127.0.0.1");
            if (hasSettings) {
                brokerXml.replace("<address-settings>", """
                        <security-settings><security-setting match="#">
                          <permission type="consume" roles="reader"/><permission type="send" roles="writer"/>
                        </security-setting></security-settings>$0""");
            }
        }
    }

    /** Is called while all nodes run the old release. */
    void start(LocalCluster cluster) throws Exception {
        administrator = cluster.access().credential();
        var nodes = cluster.nodes().stream().map(NodeEndpoints::of).toList();
        var node = NodeEndpoints.of(cluster.awaitLeader(PATIENCE));
        create(node, administrator, "PUT /tenants/team {\"shard\": 1}");
        for (var tenant : TENANTS) {
            create(node, administrator, "PUT /topics/alerts?tenant=" + tenant);
            addUser(node, "publisher-" + tenant, tenant, "quorummq-send:alerts");
            create(node, addUser(node, "subscriber-" + tenant, tenant, "quorummq-consume:alerts"), """
                    PUT /topics/alerts/subscriptions/hook {"protocol": "http", "contentFormat": "SIMPLIFIED",
                     "retryPolicy": "EXPONENTIAL_DECAY_RETRY", "endpoint": "http://127.0.0.1:%d/alerts/%s"}""".formatted(
                            endpoint.port(), tenant));
        }
        node.require(administrator, "PUT /queues/four-days?tenant=team");
        assertCheckAsksTheOldNode(cluster.nodes().get(0));
        publisher.scheduleWithFixedDelay(() -> publish(nodes), 0, PUBLISH_PERIOD_MILLIS, TimeUnit.MILLISECONDS);
        check("an old node", cluster.nodes().get(0), false);
    }

    private static void create(NodeEndpoints node, Credential user, String request) {
        assertStatus(node, user, request, 201, 409);
    }

    /** Repeats a request whose outcome is unknown, which a busy machine can cause. */
    private static void assertStatus(NodeEndpoints node, Credential user, String request, Integer... expected) {
        var response = await().pollInSameThread()
                .atMost(PATIENCE)
                .until(() -> node.rest(user, request), each -> each.statusCode() < 500);
        assertThat(response.statusCode()).as("%s: %s", request, response.body()).isIn(List.of(expected));
    }

    private static void assertCheckAsksTheOldNode(LocalNode node) throws Exception {
        var launcher = OldRelease.currentInstallation().directory().resolve("bin/quorummq");
        var check = new ProcessBuilder(launcher.toString(), "check", node.home().toString())
                .redirectErrorStream(true)
                .start();

        assertThat(new String(check.getInputStream().readAllBytes(), UTF_8))
                .containsPattern("\\(Retention\\): .*four-days of tenant team")
                .containsPattern(
                        "\\(Subscription owners\\): .*alerts/hook of tenant default, alerts/hook of tenant team")
                .contains("the cluster has 2 shards", "No errors")
                .doesNotContain("Redelivered flag", "were not checked");
    }

    private Credential addUser(NodeEndpoints node, String name, String tenant, String role) throws Exception {
        create(node, administrator, """
                PUT /users/%s {"tenant": "%s", "roles": ["%s"], "secretKey": "%s"}""".formatted(name, tenant, role, KEY));
        return new Credential(name, KEY);
    }

    /** Each attempt goes to the next node and tenant. A node that is stopped or has no leader may fail it. */
    private void publish(List<NodeEndpoints> nodes) {
        var attempt = attempts.incrementAndGet();
        var tenant = TENANTS.get(attempt % TENANTS.size());
        try {
            var response = nodes.get(attempt % nodes.size())
                    .rest(new Credential("publisher-" + tenant, KEY), "POST /topics/alerts/messages " + attempt);
            if (response.statusCode() < 300) {
                expectedPushes.add("/alerts/" + tenant + " " + attempt);
            } else if (response.statusCode() < 500) {
                rejections.add(response.body());
            }
        } catch (IOException stopped) {
            // The message may or may not be stored, so it is not expected.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Is called while the cluster is healthy. The description says what the node is at this stage. */
    void check(String description, LocalNode node, boolean isUpgraded) throws Exception {
        var released = hasSettings ? AccessTable.WITH_SETTINGS : AccessTable.WITHOUT_SETTINGS;
        AccessTable.measure(NodeEndpoints.of(node), administrator)
                .assertEquals(
                        "The access through " + description, isUpgraded ? AccessTable.upgraded(released) : released);
        for (var tenant : TENANTS) {
            var change = "PATCH /topics/alerts/subscriptions/hook {\"includeMetadata\": false}";
            assertStatus(NodeEndpoints.of(node), new Credential("subscriber-" + tenant, KEY), change, 204);
            assertStatus(NodeEndpoints.of(node), new Credential("publisher-" + tenant, KEY), change, 403);
        }
        assertThat(rejections).as("rejected publications").isEmpty();
        awaitPushes(description);
    }

    private void awaitPushes(String description) {
        var missing = ConcurrentHashMap.<String>newKeySet();
        missing.addAll(expectedPushes);
        for (var tenant : TENANTS) {
            assertThat(missing).anyMatch(push -> push.startsWith("/alerts/" + tenant));
        }
        await().atMost(PATIENCE).untilAsserted(() -> {
            endpoint.alerts().forEach(missing::remove);
            assertThat(missing).as("missing pushes with %s", description).isEmpty();
        });
    }

    void stopLoad() throws InterruptedException {
        publisher.shutdown();
        assertThat(publisher.awaitTermination(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        assertThat(rejections).as("rejected publications").isEmpty();
        awaitPushes("the upgrade complete");
    }

    void close() {
        publisher.shutdownNow();
        endpoint.close();
    }
}
