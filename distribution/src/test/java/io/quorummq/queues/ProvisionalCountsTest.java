/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.config.Port;
import io.quorummq.rest.json.JsonValues;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.activemq.artemis.core.paging.PagingManager;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerPlugin;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the counts that a node reports after a restart, while it is still counting its paged messages. */
final class ProvisionalCountsTest {
    private static final List<String> QUEUES = List.of("paged.a", "paged.b", "paged.c", "paged.d");
    private static final Map<String, String> TOPIC = Map.of("topicName", "paged.news");
    private static final int MESSAGES = 8;
    private static final String SETTINGS = "<address-setting match='paged.#'><max-size-messages>1</max-size-messages>"
            + "</address-setting></address-settings>";
    private static final String PLUGIN =
            "<broker-plugin class-name='" + PausingPlugin.class.getName() + "'/></broker-plugins>";

    /** The pause before the next step of the recount. */
    private static final AtomicReference<@Nullable Pause> PAUSE = new AtomicReference<>();

    @Test
    void countsAreMarkedUntilTheyAreExactAndRequestedOnesComeFirst(@TempDir Path directory) throws Exception {
        try (var node = new TestNode(
                directory, xml -> xml.replace("</address-settings>", SETTINGS).replace("</broker-plugins>", PLUGIN))) {
            fill(node);
            node.restart(() -> PausingPlugin.isArmed = true);
            try (var cmq = node.cmq()) {
                assertThat(counted(cmq)).isEmpty();
                assertThat(cmq.callAndWait("DescribeOverview", Map.of()).number("counting"))
                        .isOne();

                assertThat(rest(node, "queues/paged.c")).containsEntry("counting", true);
                countOnePage();
                await().untilAsserted(() -> assertThat(counted(cmq)).containsExactly("paged.c"));
                assertThat(rest(node, "queues/paged.c"))
                        .containsEntry("visibleMessages", MESSAGES)
                        .doesNotContainKey("counting");

                assertThat(cmq.queueAttributes("paged.a").join().members()).containsKey("counting");
                countOnePage();
                assertThat(counted(cmq)).containsExactly("paged.a", "paged.c");

                assertThat(rest(node, "topics/paged.news")).containsEntry("counting", true);
                countOnePage();
                assertThat(rest(node, "topics/paged.news"))
                        .containsEntry("messages", MESSAGES)
                        .doesNotContainKey("counting");

                pause().end().complete(true);
                await().untilAsserted(() -> assertThat(counted(cmq)).isEqualTo(QUEUES));
            } finally {
                pause().end().complete(true);
            }
        }
    }

    private static void fill(TestNode node) throws Exception {
        var login = TestNode.CREDENTIAL;
        try (var cmq = node.cmq();
                var factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port(Port.CORE));
                var jms = factory.createContext(login.secretId(), login.secretKey())) {
            for (var queue : QUEUES) {
                cmq.createQueue(queue, Map.of()).join();
            }
            cmq.callAndWait("CreateTopic", TOPIC);
            var topic = jms.createTopic("paged.news");
            jms.createSharedDurableConsumer(topic, "reader").close();
            for (var body : Collections.nCopies(MESSAGES, "hello")) {
                jms.createProducer().send(topic, body);
                QUEUES.forEach(
                        queue -> cmq.sendMessage(queue, body, Duration.ZERO).join());
            }
        }
    }

    /** Returns the paged queues whose counts are final. A listing does not change the order of the recount. */
    private static List<String> counted(CmqClient cmq) {
        return cmq.callAndWait("DescribeQueues", Map.of()).rows("queueList").stream()
                .filter(row -> row.number("counting") == 0)
                .map(row -> row.text("queueName"))
                .filter(QUEUES::contains)
                .toList();
    }

    private static Map<String, Object> rest(TestNode node, String path) throws Exception {
        var login = TestNode.CREDENTIAL.secretId() + ":" + TestNode.CREDENTIAL.secretKey();
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port(Port.CMQ) + "/api/v1/" + path))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
        return JsonValues.parse(HttpClient.newHttpClient()
                .send(request.build(), BodyHandlers.ofByteArray())
                .body());
    }

    /** Lets one step run. The step after it is submitted to the executor behind the new pause. */
    private static void countOnePage() {
        var current = pause();
        PAUSE.set(Pause.of(current.paging()));
        current.end().complete(true);
        await().until(pause().start()::isDone);
    }

    private static Pause pause() {
        return Objects.requireNonNull(PAUSE.get());
    }

    /** Occupies the executor of the recount from when {@code start} is completed until {@code end} is. */
    private record Pause(PagingManager paging, CompletableFuture<Boolean> start, CompletableFuture<Boolean> end) {
        static Pause of(PagingManager paging) {
            var pause = new Pause(paging, new CompletableFuture<>(), new CompletableFuture<>());
            paging.execute(() -> {
                pause.start.complete(true);
                pause.end.join();
            });
            return pause;
        }
    }

    /** Pauses the recount before its first step, while the engine loads its addresses. */
    public static final class PausingPlugin implements ActiveMQServerPlugin {
        private static volatile boolean isArmed;

        private @Nullable ActiveMQServer server;

        @Override
        public void registered(ActiveMQServer registeredAt) {
            server = registeredAt;
        }

        @Override
        public void afterAddAddress(AddressInfo address, boolean reload) {
            if (isArmed && server != null) {
                isArmed = false;
                PAUSE.set(Pause.of(server.getPagingManager()));
            }
        }
    }
}
