/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static io.quorummq.upgrade.StoredCluster.LOGIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the instance directories and the backup of release 0.5.0 open with all their data, including what
 * {@code FillLevel6.java} stored.
 */
@ParameterizedClass
@MethodSource("clusters")
final class StoredLevel6DataTest extends StoredLevel5DataContract {
    private static final ReleaseFixtures RELEASE = ReleaseFixtures.V0_5_0;
    private static final String SUBSCRIBER_KEY = "keyOfTheSubscribers";

    @TempDir
    private static Path directory = Path.of("");

    StoredLevel6DataTest(StoredCluster cluster) {
        super(RELEASE, cluster, List.of("four-days", "native-ranges", "no-limits", "pack", "seen", "ship"));
    }

    static Stream<StoredCluster> clusters() {
        return Stream.concat(clustersOf(RELEASE, directory), Stream.of("backup").map(StoredLevel6DataTest::restore));
    }

    private static StoredCluster restore(String archive) {
        try {
            var saved = Files.createDirectory(directory.resolve("saved"));
            RELEASE.unpack("one-node", saved);
            RELEASE.unpack(archive, saved);
            return StoredCluster.restored(
                    RELEASE, saved.resolve(archive), saved, directory.resolve("restored"), StoredCluster.CONFIGURATION);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void everyUserKeepsItsAccessAndGainsNone() throws Exception {
        cluster.awaitCurrentLevel();

        AccessTable.measure(cluster.endpoints(), LOGIN)
                .assertEquals("The access", AccessTable.upgraded(AccessTable.WITH_SETTINGS));
    }

    @Test
    void storedLimitsStay() throws Exception {
        var node = cluster.endpoints();

        for (var queue : List.of("four-days", "four-days?tenant=team")) {
            assertThat(node.require(LOGIN, "GET /queues/" + queue))
                    .contains("\"retentionSeconds\":345600", "\"maxMessageBytes\":65536");
        }
        assertThat(node.require(LOGIN, "GET /topics/alerts")).contains("\"maxMessageBytes\":65536");
        assertThat(node.require(LOGIN, "GET /queues/native-ranges"))
                .contains("\"retentionSeconds\":31536000")
                .containsPattern("\"maxMessages\":1000\\b");
        assertThat(node.require(LOGIN, "GET /queues/no-limits"))
                .doesNotContainPattern("\"(retentionSeconds|maxMessageBytes|maxMessages)\":\\d");
        assertThat(bodies("four-days", 1)).containsExactly("old");
    }

    @Test
    void qualifiedQueueKeepsItsAttributesAndMessage() {
        assertThat(call("GetQueueAttributes queueName=pack").number("visibilityTimeout"))
                .isEqualTo(88);
        assertThat(bodies("pack", 1)).containsExactly("old");
        assertThat(bodies("ship", 0)).isEmpty();
    }

    /** The webhooks of the release have no owner, so even the one of a removed user keeps working. */
    @Test
    void webhooksWithoutAnOwnerKeepReceiving() {
        cluster.awaitCurrentLevel();

        call("PublishMessage topicName=alerts msgBody=new");

        await().atMost(WAIT)
                .untilAsserted(() -> assertThat(cluster.alerts())
                        .containsExactlyInAnyOrder(
                                "/alerts/subscriber?token=tokenOfTheWebhook new",
                                "/alerts/departed?token=tokenOfTheWebhook new"));
    }

    @Test
    void restrictedUserResumesItsDurableSubscriptions() throws JMSException {
        cluster.awaitCurrentLevel();
        call("PublishMessage topicName=bulletins msgBody=new");

        try (var core = cluster.endpoints().core()) {
            for (var factory : List.of(core, cluster.endpoints().amqp())) {
                try (var connection = factory.createConnection("subscriber", SUBSCRIBER_KEY)) {
                    connection.setClientID(factory == core ? "subscriber-core" : "subscriber-amqp");
                    connection.start();
                    var session = connection.createSession();

                    assertThat(texts(received(
                                    session.createDurableConsumer(session.createTopic("bulletins"), "all"), 2)))
                            .containsExactly("old", "new");
                }
            }
        }
    }

    @Test
    void mqttNamesWithDoubleColonsKeepTheirSession() throws IOException {
        try (var device =
                new Mqtt5Connection(cluster.acceptorPort(), LOGIN.secretId(), LOGIN.secretKey(), "fe80::1", 60)) {
            assertThat(device.isSessionPresent()).isTrue();
            assertThat(device.receive()).isEqualTo("devices/fe80::1 6 text/plain old");
        }
    }

    @Test
    void messageThatAnApplicationHasSeenIsFlagged() throws JMSException {
        assertThat(received(cluster.amqp(), "seen", 1).get(0).getJMSRedelivered())
                .isTrue();
    }

    @Test
    void deletedTenantStaysDeletedAndItsNameIsFree() throws Exception {
        assertThat(cluster.endpoints().rest(LOGIN, "GET /tenants/closed").statusCode())
                .isEqualTo(404);

        cluster.endpoints().require(LOGIN, "PUT /tenants/closed");
    }
}
