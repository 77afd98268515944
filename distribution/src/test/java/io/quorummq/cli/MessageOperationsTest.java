/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.json.Json;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs every operation on messages in every state, in memory and paged, across a change of the leader. */
@LongGroup.Failover
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class MessageOperationsTest {
    private static final List<String> STATES = List.of("leased", "backing-off", "visible", "delayed");
    private static final String PAGING =
            "<address-setting match='paged.#'><max-size-bytes>1</max-size-bytes><page-size-bytes>4K</page-size-bytes></address-setting>";

    /** Each queue has three messages in each state, and other visible ones between them. */
    private static final int OTHERS = 32;

    private static final int MESSAGES = 3 * 4 + OTHERS;

    private Path directory;
    private ShardedCluster cluster;

    private enum Operation {
        BROWSE,
        EXPORT,
        COUNT,
        PURGE,
        MOVE,
        EDIT
    }

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        cluster = new ShardedCluster(directory, 3, 1);
        for (var node : List.of("n1", "n2", "n3")) {
            new BrokerXmlEditor(cluster.home(node).directory()).replace("</address-settings>", PAGING + "$0");
        }
        cluster.start("n1", "n2", "n3");
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void everyOperationReachesEveryState() throws Exception {
        var ids = new HashMap<String, Map<String, String>>();
        for (var place : List.of("memory", "paged")) {
            for (var operation : Operation.values()) {
                ids.put(place + "." + operation, fill(place + "." + operation));
            }
        }
        // The first message of each state is selected by its ID, and the second by its state and text under another
        // leader.
        for (var number = 1; number <= 2; number++) {
            for (var queue : ids.keySet()) {
                for (var state : STATES) {
                    var body = state + number;
                    var selection =
                            number == 1 ? "--id=" + ids.get(queue).get(body) : "--state=" + state + " --text=" + body;
                    check(Operation.valueOf(queue.split("\\.")[1]), queue, selection, state, body);
                }
                var removed = queue.matches(".*(PURGE|MOVE|EDIT)") ? number * STATES.size() : 0;
                assertHolds(queue, MESSAGES - removed);
                assertHolds(queue + ".target", queue.matches(".*(MOVE|EDIT)") ? removed : 0);
            }
            changeLeader();
        }
        for (var place : List.of("memory", "paged")) {
            assertThat(run("queue purge " + place + ".PURGE --yes --text=3"))
                    .as("only visible messages")
                    .startsWith("1 deleted");
            assertThat(bodies(place + ".PURGE --state=leased,backing-off,delayed"))
                    .containsExactlyInAnyOrder("leased3", "backing-off3", "delayed3");
        }
    }

    private void check(Operation operation, String queue, String selection, String state, String body)
            throws IOException {
        var target = queue + ".target";
        var what = queue + " " + selection;
        switch (operation) {
            case BROWSE ->
                assertThat(browse(what))
                        .as(what)
                        .extracting(row -> row.text("state") + " " + row.text("body"))
                        .containsExactly(state + " " + body);
            case EXPORT -> {
                var file = directory.resolve(queue + body);
                run("queue export " + queue + " " + file + " " + selection);
                assertThat(Files.readAllLines(file))
                        .as(what)
                        .singleElement()
                        .asString()
                        .contains('"' + body + '"', '"' + state + '"');
            }
            case COUNT ->
                assertThat(run("queue purge " + what + " --dry-run")).as(what).isEqualTo("1 selected");
            case PURGE ->
                assertThat(run("queue purge " + what + " --yes")).as(what).startsWith("1 deleted");
            case MOVE, EDIT -> {
                var origin = browse(what).getFirst().text("originId");
                var suffix = operation == Operation.EDIT ? "-edited" : "";
                run("queue move " + queue + " " + target + " " + selection
                        + (suffix.isEmpty() ? "" : " --body=" + body + suffix));
                await().untilAsserted(() -> assertThat(browse(target + " --id=" + origin))
                        .as(what)
                        .extracting(row -> row.text("state") + " " + row.text("body"))
                        .containsExactly((state.equals("delayed") ? "delayed " : "visible ") + body + suffix));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "paged"})
    void searchAndImportContinueUnderAnotherLeader(String place) throws Exception {
        var queue = place + ".long";
        run("queue create " + queue);
        var lines = IntStream.range(0, 5000)
                .mapToObj("{\"body\":\"%d\"}"::formatted)
                .toList();
        var file = directory.resolve(queue);
        Files.write(
                file,
                Stream.concat(lines.stream().limit(4500), Stream.of("{\"body\":"))
                        .toList());
        assertThat(cluster.commandOn("n1", "queue", "import", queue, file.toString())
                        .output())
                .contains("line 4501");
        assertHolds(queue, 4000);
        var first = json("GET /queues/" + queue + "/messages?limit=100");

        changeLeader();

        Files.write(file, lines);
        assertThat(run("queue import " + queue + " " + file))
                .startsWith("1000 imported; 4000 lines were imported before");
        assertHolds(queue, 5000);
        var found = new ArrayList<>(
                first.rows("messages").stream().map(row -> row.text("body")).toList());
        found.addAll(bodies(queue + " --cursor=" + first.text("nextCursor")));
        assertThat(found)
                .isEqualTo(IntStream.range(0, 5000).mapToObj(Integer::toString).toList());
    }

    @ParameterizedTest
    @CsvSource({"memory, 100", "memory, 86400", "paged, 100", "paged, 86400"})
    void senderCancelsAndReschedulesOwnDelayedMessages(String place, int seconds) throws Exception {
        var queue = place + ".due" + seconds;
        run("queue create " + queue);
        var sender = user("sender-" + place + seconds, "--send=" + queue);
        var stranger = user("stranger-" + place + seconds, "--send=" + queue);
        var path = "POST /queues/" + queue + "/messages";
        var ids = new ArrayList<String>();
        for (var body : List.of("canceled", "postponed", "hastened", "kept")) {
            ids.add(parsed(sender.call(path + "?delaySeconds=" + seconds + " " + body))
                    .text("id"));
        }

        assertThat(stranger.status(path + "/" + ids.get(0) + "/cancel")).isEqualTo(404);
        assertThat(sender.status(path + "/" + ids.get(0) + "/cancel")).isEqualTo(204);
        assertThat(sender.status(path + "/" + ids.get(0) + "/cancel")).isEqualTo(404);
        assertThat(sender.status(path + "/" + ids.get(1) + "/reschedule?delaySeconds=900000"))
                .isEqualTo(204);
        run("message reschedule " + queue + " " + ids.get(2) + " --delay=0");

        assertThat(receive(queue).getFirst().members())
                .containsEntry("id", ids.get(2))
                .containsEntry("body", "hastened");
        assertThat(browse(queue + " --id=" + ids.get(1)).getFirst().number("dueMillis"))
                .isGreaterThan(Instant.now().plusSeconds(800_000).toEpochMilli());
        assertThat(sender.status(path + "/" + ids.get(2) + "/cancel"))
                .as("once it is due")
                .isEqualTo(404);
        assertThat(sender.status(path + "/" + ids.get(1) + "/cancel")).isEqualTo(204);
        assertThat(bodies(queue + " --state=delayed")).containsExactly("kept");
        assertHolds(queue, 2);
    }

    @Test
    void tailContinuesUnderAnotherLeaderAndSaysSo() throws Exception {
        run("queue create tailed");
        var tail = "GET /queues/tailed/tail?waitSeconds=30&cursor=";
        var cursor = json("GET /queues/tailed/tail").text("nextCursor");

        changeLeader();

        var interrupted = json(tail + cursor);
        assertThat(interrupted.members()).containsEntry("interrupted", true);
        json("POST /queues/tailed/messages after");
        assertThat(json(tail + interrupted.text("nextCursor")).rows("messages"))
                .extracting(row -> row.text("body"))
                .containsExactly("after");
    }

    @Test
    void cancelingLeavesTheCopiesOfOtherSubscribers() throws Exception {
        try (var connection = cluster.amqp("n1", ShardedCluster.OPERATOR)) {
            var session = connection.createSession();
            var topic = session.createTopic("coupons");
            session.createSharedDurableConsumer(topic, "a").close();
            session.createSharedDurableConsumer(topic, "b").close();
            var producer = session.createProducer(topic);
            producer.setDeliveryDelay(Duration.ofDays(90).toMillis());
            producer.send(session.createTextMessage("coupon"));
        }

        run("message cancel a:global " + browse("a:global --delayed").getFirst().text("msgId"));

        assertHolds("a:global", 0);
        assertHolds("b:global", 1);
        assertThat(bodies("b:global --delayed")).containsExactly("coupon");
    }

    @Test
    void messageThatAJmsConsumerKeepsRetryingCanBeDeleted() throws Exception {
        run("queue create failing maxReceiveCount=1000 retryDelayMillis=0");
        var id = json("POST /queues/failing/messages poison").text("id");
        try (var connection = cluster.amqp("n1", ShardedCluster.OPERATOR)) {
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var consumer = session.createConsumer(session.createQueue("failing"));
            assertThat(consumer.receive(ShardedCluster.PATIENCE.toMillis())).isNotNull();
            assertThat(browse("failing --id=" + id).getFirst().text("state")).isEqualTo("leased");

            var purge = CompletableFuture.supplyAsync(() -> run("queue purge failing --yes --id=" + id));
            while (!purge.isDone()) {
                session.rollback();
                consumer.receive(50);
            }

            assertThat(purge.join()).contains("1 deleted");
        }
        assertHolds("failing", 0);
    }

    /** Returns the ID of each message by its body. */
    private Map<String, String> fill(String queue) throws Exception {
        run("queue create " + queue);
        run("queue create " + queue + ".target");
        var ids = new HashMap<String, String>();
        var path = "POST /queues/" + queue;
        for (var state : STATES) {
            for (var number = 1; number <= 3; number++) {
                // The first delayed message waits in memory, and the others in a bucket.
                var delay = !state.equals("delayed") ? 0 : number == 1 ? 115 : 86_400;
                ids.put(
                        state + number,
                        json(path + "/messages?delaySeconds=" + delay + " " + state + number)
                                .text("id"));
                if (STATES.indexOf(state) < 2) {
                    var handle = receive(queue).getFirst().text("receiptHandle");
                    if (state.equals("backing-off")) {
                        rest().call(path + "/leases/" + handle + "/release?delaySeconds=" + (number == 1 ? 115 : 3000));
                    }
                }
            }
            if (STATES.indexOf(state) == 1 || state.equals("visible")) {
                // A receive would take these before the messages of the first two states.
                json(path + "/batch-send {\"messages\":["
                        + String.join(",", Collections.nCopies(OTHERS / 2, "{\"body\":\"other\"}")) + "]}");
            }
        }
        return ids;
    }

    private List<ResponseRow> receive(String queue) throws Exception {
        return json("POST /queues/" + queue + "/receive?waitSeconds=30&visibilityTimeout=3600")
                .rows("messages");
    }

    private void changeLeader() {
        var next = cluster.leaderOf(0).equals("n1") ? "n2" : "n1";
        run("cluster transfer " + next);
        await().atMost(ShardedCluster.PATIENCE).until(() -> cluster.leaderOf(0).equals(next));
    }

    private void assertHolds(String queue, long count) {
        await().atMost(ShardedCluster.PATIENCE).pollDelay(Duration.ZERO).untilAsserted(() -> {
            var balance = new ResponseRow(new ResponseRow(
                            Json.parse(run("queue show " + queue + " --json").getBytes(UTF_8)))
                    .object("balance"));
            assertThat(List.of(balance.number("held"), balance.number("difference")))
                    .as(queue)
                    .containsExactly(count, 0L);
        });
        assertThat(run("queue purge " + queue + " --dry-run")).as(queue).isEqualTo(count + " selected");
    }

    private List<String> bodies(String selection) {
        return browse(selection).stream().map(row -> row.text("body")).toList();
    }

    private List<ResponseRow> browse(String selection) {
        var array = run("queue browse " + selection + " --limit=10000 --json")
                .lines()
                .filter(line -> line.startsWith("["))
                .findFirst()
                .orElseThrow();
        return new ResponseRow(Json.parse(("{\"rows\":" + array + "}").getBytes(UTF_8))).rows("rows");
    }

    private String run(String words) {
        return cluster.command(words.split(" ")).strip();
    }

    private RestUser user(String name, String grant) {
        run("credential add " + name + " " + grant + " --secret-key=keyOfTheTestUser");
        return new RestUser(cluster.port(cluster.leaderOf(0), Port.CMQ), new Credential(name, "keyOfTheTestUser"));
    }

    private RestUser rest() {
        return new RestUser(cluster.port("n3", Port.CMQ), ShardedCluster.OPERATOR);
    }

    private ResponseRow json(String request) throws Exception {
        return parsed(rest().call(request));
    }

    private static ResponseRow parsed(HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        return new ResponseRow(Json.parse(response.body().getBytes(UTF_8)));
    }
}
