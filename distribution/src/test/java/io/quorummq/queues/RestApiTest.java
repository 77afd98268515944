/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.DamagingPlugin;
import io.quorummq.cluster.PeerConnector;
import io.quorummq.config.Port;
import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.json.Json;
import io.quorummq.rest.json.JsonValues;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Calls every operation of the REST API on a complete node. Each successful response must have the status and the
 * required members that the OpenAPI document promises.
 */
@Tag("slow")
final class RestApiTest {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Set<Object> CALLED = new HashSet<>();

    private static final String SETTINGS = """
        <security-settings>
          <security-setting match="guarded"><permission type="send" roles="producer"/></security-setting>
        </security-settings>
        <address-settings>""";

    private static TestNode node;
    private static Map<String, Object> document;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new TestNode(
                directory,
                xml -> TestNode.withRemoteConfiguration(xml)
                        .replace("<address-settings>", SETTINGS)
                        .replace(
                                "</broker-plugins>",
                                "<broker-plugin class-name='" + DamagingPlugin.class.getName()
                                        + "'/></broker-plugins>"));
        document = JsonValues.parse(send("GET /openapi.json", new byte[0]).body());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void everyOperationWorksAsDocumented() throws Exception {
        call("GET /openapi.json");
        manageQueue();
        controlLeases();
        redriveAndDiscard();
        changeAndExportDelayed();
        manageQuarantine();
        rewindAndTrace();
        publishToSubscription();
        manageTenant();
        manageUser();
        changeConfiguration();
        assertThat(at(document, "paths").values().stream()
                        .flatMap(path -> ((Map<?, ?>) path).values().stream())
                        .filter(Map.class::isInstance)
                        .map(operation -> (Object) ((Map<?, ?>) operation).get("operationId")))
                .containsExactlyInAnyOrderElementsOf(CALLED);
    }

    private static void manageQueue() throws Exception {
        call("PUT /queues/dead");
        call(
                "PUT /queues/managed",
                "{'maxRequestsPerSecond': 900, 'deadLetterPolicy': {'queue': 'dead', 'maxAgeSeconds': 600}}");
        assertThat(call("GET /queues/managed"))
                .containsEntry("maxRequestsPerSecond", 900)
                .containsEntry("deadLetterPolicy", Map.of("queue", "dead", "maxAgeSeconds", 600));
        assertThat(status("DELETE /queues/dead")).isEqualTo(409);

        call(
                "PATCH /queues/managed",
                "{'maxRequestsPerSecond': null, 'maxMessages': null, 'deadLetterPolicy': null, 'orderedGroups': true}");
        call("POST /queues/managed/messages?delaySeconds=600", "later");
        assertThat(call("GET /queues/managed"))
                .containsEntry("orderedGroups", true)
                .containsEntry("delayedMessages", 1)
                .doesNotContainKeys("maxRequestsPerSecond", "maxMessages", "deadLetterPolicy");
        call("PATCH /queues/managed", "{'ackTimeoutSeconds': 90}");
        call("POST /queues/managed/pause");
        assertThat(call("GET /queues/managed")).containsEntry("paused", true).containsEntry("ackTimeoutSeconds", 90);
        call("PATCH /queues/managed", "{'ackTimeoutSeconds': null}");
        call("POST /queues/managed/resume");
        assertThat(call("GET /queues/managed")).containsEntry("paused", false).doesNotContainKey("ackTimeoutSeconds");
        call("POST /queues/managed/purge");
        assertThat(call("GET /queues/managed")).containsEntry("delayedMessages", 0);
        call("DELETE /queues/managed");
        assertThat(members(call("GET /queues"), "queues", "name"))
                .contains("dead")
                .doesNotContain("managed");
    }

    private static void manageTenant() throws Exception {
        await().atMost(PATIENCE).until(() -> status("PUT /tenants/first") == 201);
        call("PUT /tenants/team", "{'maxQueues': 1, 'maxRequestsPerSecond': 500}");
        call("PUT /queues/one?tenant=team");
        assertThat(status("PUT /queues/two?tenant=team")).isEqualTo(409);
        call("PATCH /tenants/team", "{'maxQueues': 2, 'maxRequestsPerSecond': null}");
        assertThat(call("GET /tenants/team"))
                .containsEntry("maxQueues", 2)
                .containsEntry("queues", 1)
                .doesNotContainKey("maxRequestsPerSecond");
        assertWrittenBack("/tenants/team", "{'maxTopics': 3, 'spread': true}");

        var first = call("GET /tenants?limit=2");
        assertThat(members(first, "tenants", "name")).containsExactly("default", "first");
        assertThat(members(call("GET /tenants?cursor=" + first.get("nextCursor")), "tenants", "name"))
                .contains("team")
                .doesNotContain("first");
        assertThat(problem("PUT /tenants/team", "")).contains("already-exists");
        assertThat(problem("DELETE /tenants/team", "")).contains("conflict", "1 queues");
        call("DELETE /queues/one?tenant=team");
        call("DELETE /tenants/team");
        for (var method : List.of("GET", "PATCH", "DELETE")) {
            assertThat(problem(method + " /tenants/team", "")).contains("tenant-not-found");
        }
    }

    private static void manageUser() throws Exception {
        var key = (String) call("PUT /users/app", "{'tenant': 'first', 'roles': ['quorummq-admin']}")
                .get("secretKey");
        var user = new Credential("app", key);
        assertThat(send(user, "PUT /queues/own", new byte[0]).statusCode()).isEqualTo(201);
        for (var request : List.of(
                "GET /users",
                "PUT /users/mine",
                "DELETE /users/app",
                "GET /cluster",
                "GET /config",
                "PUT /tenants/mine",
                "PATCH /tenants/first")) {
            assertThat(send(user, request, new byte[0]).statusCode())
                    .as("%s by the administrator of a tenant", request)
                    .isEqualTo(403);
        }

        call("PATCH /users/app", "{'secretKey': 'secondKeyOfTheUser', 'overlap': true}");
        call("PATCH /users/app", "{'secretKey': 'secondKeyOfTheUser', 'overlap': true}");
        assertThat(call("GET /users/app"))
                .isEqualTo(Map.of("name", "app", "tenant", "first", "roles", List.of("quorummq-admin"), "keys", 2));
        assertThat(problem("PATCH /users/app", "{'secretKey': 'thirdKeyOfTheUser', 'overlap': true}"))
                .contains("conflict", "two keys");
        call("PATCH /users/app", "{'removeOlderKey': true}");
        assertThat(send(user, "GET /queues/own", new byte[0]).statusCode()).isEqualTo(401);
        assertThat(call("POST /users/app/check-key", "{'secretKey': 'secondKeyOfTheUser'}"))
                .containsEntry("valid", true);
        assertThat(call("POST /users/app/check-key", "{'secretKey': '%s'}".formatted(key)))
                .containsEntry("valid", false);
        assertWrittenBack("/users/app", "{'roles': [], 'near': 'own'}");
        assertThat(problem("PATCH /users/app", "{'name': 'app', 'tenant': 'default', 'keys': 1}"))
                .contains("invalid-request", "tenant");
        assertThat(members(call("GET /users?tenant=first"), "users", "name")).containsExactly("app");

        assertThat(problem("PUT /users/app", "")).contains("already-exists");
        assertThat(problem("PATCH /users/app", "{'roles': ['a,quorummq-admin']}"))
                .contains("invalid-request");
        assertThat(problem("PUT /users/lost", "{'tenant': 'none-such', 'roles': []}"))
                .contains("conflict", "no tenant");
        var self = " /users/" + TestNode.CREDENTIAL.secretId();
        assertThat(problem("DELETE" + self, "")).contains("lock you out");
        assertThat(problem("PATCH" + self, "{'roles': ['producer']}")).contains("lock you out");
        call("DELETE /users/app");
        assertThat(problem("GET /users/app", "")).contains("user-not-found");
    }

    private static void changeConfiguration() throws Exception {
        assertThat(members(call("GET /cluster"), "shards", "leader")).containsOnly("n1");
        var xml =
                ((String) call("GET /config?passwords=show").get("xml")).replace("\"producer\"", "\"producer,other\"");
        var diff = JsonValues.parse(checked("POST /config/diff", JsonValues.bytes(Map.of("xml", xml)))
                .body());
        assertThat(diff.get("changes").toString()).contains("other");
        var change = JsonValues.bytes(Map.of("xml", xml, "expectedRevision", diff.get("revision")));
        assertThat(problem("POST /config/diff", "{'xml': 'text'}")).contains("invalid-request");
        checked("PUT /config", change);
        assertThat(send("PUT /config", change).statusCode())
                .as("the revision has changed")
                .isEqualTo(409);
        assertThat(members(call("GET /config/history"), "revisions", "author"))
                .startsWith(TestNode.CREDENTIAL.secretId() + " (REST API)");
    }

    @Test
    void resourceReadByGetCanBeWrittenBack() throws Exception {
        call("PUT /queues/grave");
        call(
                "PUT /queues/original",
                "{'retentionSeconds': null, 'maxMessageBytes': null, 'visibilityTimeout': 7, 'deadLetterPolicy': {'queue': 'grave', 'maxReceiveCount': 2}}");
        assertWrittenBack(
                "/queues/original", "{'retentionSeconds': 60, 'ackTimeoutSeconds': 9, 'deadLetterPolicy': null}");
        call("PUT /topics/original-topic", "{'filterType': 'routingKey'}");
        assertWrittenBack("/topics/original-topic", "{'trace': true}");

        checked("PUT /queues/copy", send("GET /queues/original", new byte[0]).body());
        assertThat(call("GET /queues/copy"))
                .containsEntry("visibilityTimeout", 7)
                .containsKey("deadLetterPolicy")
                .doesNotContainKeys("retentionSeconds", "maxMessageBytes");
        assertThat(problem("PATCH /queues/copy", "{'name': 'copy', 'paused': true}"))
                .contains("Unknown member");
    }

    @Test
    void changeWithAnOutdatedEntityTagIsRejected() throws Exception {
        call("PUT /queues/tagged");
        call("PUT /topics/tagged-news");
        var subscription = "/topics/tagged-news/subscriptions/copy";
        call("PUT " + subscription, "{'protocol': 'queue', 'endpoint': 'tagged'}");
        await().atMost(PATIENCE).until(() -> status("PUT /tenants/tagged-team") == 201);
        var empty = tagOf("/queues/tagged");

        call("POST /topics/tagged-news/messages", "counted");

        assertThat(tagOf("/queues/tagged")).isEqualTo(empty);
        assertConditional(subscription, "{'filterTags': ['t%d']}");
        assertConditional("/topics/tagged-news", "{'maxMessageBytes': 200%d}");
        assertConditional("/queues/tagged", "{'visibilityTimeout': 10%d}");
        assertConditional("/tenants/tagged-team", "{'maxQueues': 10%d}");
    }

    /** Changes a resource in eight ways at once, and then deletes it. */
    private static void assertConditional(String path, String change) throws Exception {
        var old = tagOf(path);
        List<Callable<HttpResponse<byte[]>>> changes = IntStream.range(0, 8)
                .mapToObj(i -> change.formatted(i).replace('\'', '"').getBytes(UTF_8))
                .<Callable<HttpResponse<byte[]>>>map(body -> () -> send("PATCH " + path, body, "If-Match", old))
                .toList();
        List<HttpResponse<byte[]>> responses;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            responses =
                    threads.invokeAll(changes).stream().map(Future::resultNow).toList();
        }

        var current = tagOf(path);
        assertThat(responses)
                .extracting(HttpResponse::statusCode)
                .containsOnly(204, 412)
                .containsOnlyOnce(204);
        assertThat(responses)
                .flatMap(response -> response.headers().allValues("ETag"))
                .containsExactly(current);
        for (var method : List.of("GET ", "PUT ", "DELETE ")) {
            for (var tag : List.of(old, "W/" + current, current.replace("\"", ""))) {
                assertThat(status(method + path, "If-Match", tag))
                        .as("%s%s if %s", method, path, tag)
                        .isEqualTo(412);
            }
        }
        assertThat(status("GET " + path, "If-None-Match", current)).isEqualTo(200);
        assertThat(status("PATCH " + path, "If-Match", "*")).isEqualTo(204);
        assertThat(status("DELETE " + path, "If-Match", old + ", " + tagOf(path)))
                .isEqualTo(204);
        assertThat(status("PUT " + path, "If-Match", old)).isEqualTo(412);
        assertThat(status("GET " + path)).isEqualTo(404);
    }

    private static String tagOf(String path) throws Exception {
        return send("GET " + path, new byte[0]).headers().firstValue("ETag").orElseThrow();
    }

    /** Asserts that writing back what GET has returned undoes a change. */
    private static void assertWrittenBack(String path, String change) throws Exception {
        var before = call("GET " + path);
        call("PATCH " + path, change);
        checked("PATCH " + path, JsonValues.bytes(before));
        var after = call("GET " + path);
        before.remove("modifyTime");
        after.remove("modifyTime");
        assertThat(after).isEqualTo(before);
    }

    private static String problem(String request, String body) throws Exception {
        return new String(send(request, body.replace('\'', '"').getBytes(UTF_8)).body(), UTF_8);
    }

    private static void controlLeases() throws Exception {
        call("PUT /queues/jobs", "{'deadLetterPolicy': {'queue': 'dead', 'maxReceiveCount': 9}}");
        call(
                "POST /queues/jobs/batch-send",
                "{'messages': [{'body': 'a'}, {'body': 'b'}, {'body': 'c'}, {'body': 'd'}]}");
        var handles = receive("jobs", 4);
        var soon = node.instant().getEpochSecond() + 3000;

        var extended = call("POST /queues/jobs/leases/" + handles.get(0) + "/extend?visibilityTimeout=3600");
        var partly =
                call("POST /queues/jobs/batch-extend", "{'receiptHandles': ['1', '%s']}".formatted(handles.get(1)));
        call("POST /queues/jobs/leases/" + handles.get(0) + "/release");
        call("POST /queues/jobs/batch-release", "{'receiptHandles': ['%s']}".formatted(handles.get(1)));
        call("DELETE /queues/jobs/leases/" + handles.get(2));
        var deleted = call("POST /queues/jobs/batch-delete", "{'receiptHandles': ['%s']}".formatted(handles.get(3)));

        assertThat(((Number) extended.get("leaseExpireTime")).longValue()).isGreaterThan(soon);
        assertThat(members(partly, "failed", "receiptHandle")).containsExactly("1");
        assertThat(members(deleted, "failed", "receiptHandle")).isEmpty();
        assertThat(status("POST /queues/jobs/leases/" + handles.get(2) + "/extend"))
                .isEqualTo(410);
        var again = receive("jobs", 2);
        call("POST /queues/jobs/leases/" + again.get(0) + "/dead-letter?reason=too+old");
        call("POST /queues/jobs/leases/" + again.get(1) + "/dead-letter?reason=invalid");
    }

    private static void redriveAndDiscard() throws Exception {
        await().atMost(PATIENCE)
                .until(() ->
                        members(call("GET /dead-letters"), "groups", "reason").size() == 2);
        var first = call("GET /dead-letters?limit=1");
        var second = call("GET /dead-letters?limit=1&cursor=" + first.get("nextCursor"));
        assertThat(members(first, "groups", "reason")).containsExactly("invalid");
        assertThat(members(second, "groups", "reason")).containsExactly("too old");
        assertThat(second).doesNotContainKey("nextCursor");
        assertThat(members(first, "groups", "failures")).containsExactly(Map.of("rejected", 1));
        var invalid = members(call("GET /queues/dead/messages?reason=invalid"), "messages", "id");

        var redrive = call("POST /queues/dead/redrive", "{'reason': 'too old'}");
        var discard = call("POST /queues/dead/discard", "{'messageIds': ['%s']}".formatted(invalid.get(0)));

        for (var move : List.of(redrive, discard)) {
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(call("GET /moves/" + move.get("id")))
                            .containsEntry("state", "done")
                            .containsEntry("moved", 1));
        }
        call("DELETE /moves/" + discard.get("id"));
        assertThat(status("GET /moves/unknown")).isEqualTo(404);
        assertThat(status("DELETE /moves/unknown")).isEqualTo(404);
        assertThat(members(call("GET /queues/dead/messages"), "messages", "id")).isEmpty();
        receive("jobs", 1);
    }

    private static void manageQuarantine() throws Exception {
        try (var jms = new JmsConnectionFactory("amqp://127.0.0.1:" + node.port(Port.AMQP))
                .createContext(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey())) {
            for (var key = 0; key < 40; key++) {
                jms.createProducer()
                        .setProperty("key", DamagingPlugin.MARKER)
                        .send(jms.createQueue("prices"), "price " + key);
            }
        }
        node.restartAfter(Duration.ZERO);
        var path = " /queues/prices/quarantine";
        var ids = await().atMost(PATIENCE)
                .until(() -> members(call("GET" + path), "messages", "id"), all -> all.size() == 40);
        var rest = call(
                "GET" + path + "?cursor=" + call("GET" + path + "?limit=39").get("nextCursor"));
        var chunk = call("GET" + path + "/export?messageId=" + ids.get(0));

        assertThat(members(rest, "messages", "id")).containsExactly(ids.get(39));
        assertThat(Base64.getDecoder().decode((String) chunk.get("data")))
                .asString(UTF_8)
                .endsWith("price 0");
        assertThat(call("POST" + path + "/retry", "{'messageIds': ['%s']}".formatted(ids.get(0))))
                .containsEntry("skipped", 1);
        assertThat(status("POST" + path + "/discard")).isEqualTo(400);
        assertThat(call("POST" + path + "/discard", "{'all': true}")).isEqualTo(Map.of("messages", 40, "skipped", 0));
    }

    private static void changeAndExportDelayed() throws Exception {
        call("PUT /queues/later");
        var path = "POST /queues/later/messages";
        call(path + "/" + call(path + "?delaySeconds=60", "one").get("id") + "/cancel");
        call(path + "/" + call(path + "?delaySeconds=60", "two").get("id") + "/reschedule?delaySeconds=3600");

        var lines =
                checked("GET /queues/later/export?state=delayed", new byte[0]).body();

        assertThat(Json.parse(checked("POST /queues/later/import", lines).body()))
                .containsEntry("imported", 1);
        assertThat(members(call("GET /queues/later/messages?state=all&text=two"), "messages", "state"))
                .containsExactly("delayed", "delayed");
        call("DELETE /queues/later");
    }

    private static void rewindAndTrace() throws Exception {
        call("PUT /queues/kept", "{'rewindSeconds': 3600, 'trace': true}");
        var since = "?startTime=" + (node.instant().getEpochSecond() - 60);
        var id = call("POST /queues/kept/messages", "again").get("id");
        call("DELETE /queues/kept/leases/" + receive("kept", 1).get(0));

        await().atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(call("GET /queues/kept/rewind" + since)).containsEntry("messages", 1));
        assertThat(status("POST /queues/kept/rewind?startTime=" + Long.MAX_VALUE))
                .isEqualTo(400);
        call("POST /queues/kept/rewind" + since);

        assertThat(checked("POST /queues/kept/receive-raw?waitSeconds=20", new byte[0])
                        .body())
                .asString(UTF_8)
                .isEqualTo("again");
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(members(call("GET /queues/kept/trace?messageId=" + id), "events", "stage"))
                                .contains("deleted"));
    }

    private static void publishToSubscription() throws Exception {
        var subscription = "/topics/acme.news/subscriptions/reader";
        call("PUT /queues/inbox");
        call("PUT /topics/acme.news", "{'filterType': 'tags'}");
        call("PATCH /topics/acme.news", "{'trace': true}");
        call("PUT " + subscription, "{'protocol': 'queue', 'endpoint': 'inbox', 'filterTags': []}");
        call("PATCH " + subscription, "{'filterTags': ['eu']}");
        assertThat(call("GET " + subscription)).containsEntry("filterTags", List.of("eu"));
        assertThat(status("DELETE /topics/acme.news")).isEqualTo(409);

        var ofTopic = "GET /topics/acme.news/tail?cursor="
                + call("GET /topics/acme.news/tail").get("nextCursor");
        var ofQueue = "GET /queues/inbox/tail?cursor="
                + call("GET /queues/inbox/tail").get("nextCursor");
        call("POST /topics/acme.news/messages?tag=us&tag=eu", "one");
        assertThat(members(call(ofTopic), "messages", "body")).containsExactly("one");
        assertThat(members(call(ofQueue), "messages", "topic")).containsExactly("acme.news");
        call("DELETE " + subscription + "/filter-tags");
        call("POST /topics/acme.news/batch-publish", "{'messages': [{'body': 'two'}], 'tags': ['us']}");

        receive("inbox", 2);
        assertThat(call("GET /topics/acme.news"))
                .containsEntry("filterType", "tags")
                .containsEntry("trace", true);
        assertThat(members(call("GET /topics"), "topics", "name")).contains("acme.news");
        assertThat(members(call("GET /topics/acme.news/subscriptions"), "subscriptions", "name"))
                .containsExactly("reader");
        await().atMost(PATIENCE)
                .until(() -> !members(call("GET /topics/acme.news/trace"), "events", "stage")
                        .isEmpty());
        call("DELETE " + subscription);
        call("DELETE /topics/acme.news");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "com.acme.orders",
                "eu/orders",
                "a/../b",
                "100%",
                "%2F",
                "a;b=c",
                "a+b c?",
                "a\\b",
                "订单",
                ".",
                ".."
            })
    void nameIsDecodedExactlyOnce(String name) throws Exception {
        var path =
                "/queues/" + URLEncoder.encode(name, UTF_8).replace("+", "%20").replace(".", "%2E");

        call("PUT " + path);
        call("POST " + path + "/messages", name);

        assertThat(call("GET " + path)).containsEntry("name", name);
        assertThat(members(call("POST " + path + "/receive?waitSeconds=20"), "messages", "body"))
                .containsExactly(name);
    }

    @Test
    void textIsLabeledWithTheCharsetInWhichItIsReturned() throws Exception {
        call("PUT /queues/latin");
        var batch = "{\"messages\": [{\"body\": \"Grüße\", \"contentType\": \"text/plain; charset=iso-8859-1\"}]}";
        checked("POST /queues/latin/batch-send", batch.getBytes(UTF_8));

        var received = checked("POST /queues/latin/receive-raw?waitSeconds=20", new byte[0]);

        assertThat(received.body()).asString(UTF_8).isEqualTo("Grüße");
        assertThat(received.headers().firstValue("Content-Type")).hasValue("text/plain; charset=utf-8");
    }

    @Test
    void rawMessageKeepsItsBytesAndHeaders() throws Exception {
        var bytes = new byte[] {0, -1, 10, 13};
        var headers = Map.of(
                "Content-Type", "text/html; charset=iso-8859-1",
                "QMQ-Correlation-Id", "gr%C3%BC%C3%9Fe%20100%25",
                "QMQ-Properties", "{\"ratio\":0.5,\"count\":3}",
                "QMQ-Property-Types", "{\"count\":\"long\"}",
                "traceparent", "00-" + "a".repeat(32) + "-" + "b".repeat(16) + "-01");
        call("PUT /queues/bytes");

        checked(
                "POST /queues/bytes/messages",
                bytes,
                headers.entrySet().stream()
                        .flatMap(header -> Stream.of(header.getKey(), header.getValue()))
                        .toArray(String[]::new));
        var received = checked("POST /queues/bytes/receive-raw?waitSeconds=20", new byte[0]);

        assertThat(received.body()).isEqualTo(bytes);
        headers.forEach((name, value) -> {
            var actual = received.headers().firstValue(name).orElseThrow();
            if (value.startsWith("{")) {
                assertThat(JsonValues.parse(actual.getBytes(UTF_8))).isEqualTo(JsonValues.parse(value.getBytes(UTF_8)));
            } else {
                assertThat(actual).isEqualTo(value);
            }
        });
    }

    @Test
    void tenantsAndRateLimitsApply() throws Exception {
        try (var cmq = node.cmq()) {
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> cmq.callAndWait("CreateTenant", Map.of("tenantName", "shop")) != null);
        }
        call("PUT /queues/limited?tenant=shop", "{'maxRequestsPerSecond': 1}");
        assertThat(status("GET /queues/limited")).isEqualTo(404);

        var throttled = await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(1))
                .until(
                        () -> send("POST /queues/limited/messages?tenant=shop", new byte[] {'x'}),
                        response -> response.statusCode() != 201);

        assertThat(throttled.statusCode()).isEqualTo(429);
        assertThat(throttled.headers().firstValue("Retry-After")).contains("1");
    }

    @Test
    void permissionsOfTheCredentialApply() throws Exception {
        var producer = new Credential("producer", "key");
        try (var session = new PeerConnector().open(node.home())) {
            var add = AdminCommands.addCredential(producer.secretId(), producer.secretKey(), "producer");
            session.client().call(add);
        }
        call("PUT /queues/guarded");

        var sent = send(producer, "POST /queues/guarded/messages", new byte[] {'x'});
        var received = send(producer, "POST /queues/guarded/receive", new byte[0]);

        assertThat(sent.statusCode()).isEqualTo(201);
        assertThat(received.statusCode()).isEqualTo(403);
        assertThat(received.body()).asString(UTF_8).contains("permission-denied", "queue=guarded", "consume");
    }

    /** Receives the given number of messages and returns their receipt handles. */
    private static List<Object> receive(String queue, int count) throws Exception {
        var handles = new ArrayList<Object>();
        while (handles.size() < count) {
            var received =
                    call("POST /queues/" + queue + "/receive?maxMessages=16&waitSeconds=20&visibilityTimeout=600");
            assertThat(members(received, "messages", "id")).isNotEmpty();
            handles.addAll(members(received, "messages", "receiptHandle"));
        }
        assertThat(handles).hasSize(count);
        return handles;
    }

    private static List<Object> members(Map<String, Object> response, String list, String member) {
        return JsonValues.objects(response, list).stream()
                .map(item -> item.get(member))
                .toList();
    }

    private static Map<String, Object> call(String request) throws Exception {
        return call(request, "");
    }

    /** Performs a request that must succeed. Apostrophes in the body stand for quotation marks. */
    private static Map<String, Object> call(String request, String body) throws Exception {
        var response = checked(request, body.replace('\'', '"').getBytes(UTF_8)).body();
        return response.length == 0 ? Map.of() : Json.parse(response);
    }

    private static HttpResponse<byte[]> checked(String request, byte[] body, String... headers) throws Exception {
        var response = send(request, body, headers);
        var parts = request.split("[ ?]");
        var path = at(document, "paths").keySet().stream()
                .filter(template -> parts[1].matches(template.replaceAll("\\{\\w+}", "[^/]+")))
                .findFirst()
                .orElseThrow();
        var operation = at(document, "paths", path, parts[0].toLowerCase(Locale.ROOT));
        var documented = at(operation, "responses", Integer.toString(response.statusCode()));
        assertThat(documented)
                .as("%s: %s", request, new String(response.body(), UTF_8))
                .isNotEmpty();
        assertThat(response.body().length > 0).isEqualTo(documented.containsKey("content"));
        var schema = at(documented, "content", "application/json", "schema");
        if (schema.containsKey("properties")) {
            assertMatches(Json.parse(response.body()), schema);
        }
        CALLED.add(operation.get("operationId"));
        return response;
    }

    private static void assertMatches(Object value, Map<String, Object> schema) {
        var type = Map.of(
                "string",
                String.class,
                "integer",
                Number.class,
                "number",
                Number.class,
                "boolean",
                Boolean.class,
                "array",
                List.class,
                "object",
                Map.class);
        assertThat(value).isInstanceOf(type.get((String) schema.get("type")));
        if (schema.get("enum") instanceof List<?> allowed) {
            assertThat(value).isIn(allowed);
        } else if (value instanceof List<?> elements) {
            elements.forEach(element -> assertMatches(element, at(schema, "items")));
        } else if (value instanceof Map<?, ?> members && schema.containsKey("properties")) {
            assertThat(Set.<Object>copyOf(members.keySet()))
                    .containsAll((List<?>) schema.getOrDefault("required", List.of()));
            members.forEach((name, member) -> assertMatches(member, at(schema, "properties", (String) name)));
        }
    }

    /** Returns the object at a path of member names, following references. A missing object is empty. */
    @SuppressWarnings("unchecked")
    private static Map<String, Object> at(Map<String, Object> start, String... names) {
        var object = start;
        for (var name : names) {
            object = (Map<String, Object>) object.getOrDefault(name, Map.of());
            if (object.get("$ref") instanceof String reference) {
                object = at(document, reference.substring(2).split("/"));
            }
        }
        return object;
    }

    private static int status(String request, String... headers) throws Exception {
        return send(request, new byte[0], headers).statusCode();
    }

    private static HttpResponse<byte[]> send(String request, byte[] body, String... headers) throws Exception {
        return send(TestNode.CREDENTIAL, request, body, headers);
    }

    private static HttpResponse<byte[]> send(Credential user, String request, byte[] body, String... headers)
            throws Exception {
        var parts = request.split(" ");
        var login = user.secretId() + ":" + user.secretKey();
        var builder = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + node.port(Port.CMQ) + "/api/v1" + parts[1]))
                .method(parts[0], BodyPublishers.ofByteArray(body))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
        if (headers.length > 0) {
            builder.headers(headers);
        }
        return HTTP.send(builder.build(), BodyHandlers.ofByteArray());
    }
}
