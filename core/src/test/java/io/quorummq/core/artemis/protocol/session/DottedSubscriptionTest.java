/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.RawProducer;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.credential.Credential;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that client {@code x} with the name {@code eu.orders} and client {@code x.eu} with {@code orders} share nothing. */
@Tag("slow")
@ParameterizedClass
@ValueSource(booleans = {false, true})
final class DottedSubscriptionTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String SELECTOR = "JMSPriority > 2";
    private static final String OTHER_SELECTOR = "JMSPriority > 3";

    private static LinkedShards shards;
    private static int names;

    private final TestEngine engine;
    private final String topic;
    private final Subscriber owner;
    private final Subscriber namesake;
    private final String oldQueue;

    enum Library {
        CORE,
        AMQP,
        STOMP
    }

    private record Subscriber(String clientId, String name) {
        String queue() {
            return clientId.replace(".", "\\.") + "." + name.replace(".", "\\.");
        }
    }

    DottedSubscriptionTest(boolean isOnOtherShard) {
        var client = "x" + ++names;
        engine = shards.shard(isOnOtherShard ? 1 : 0);
        topic = (isOnOtherShard ? "far-" : "near-") + names;
        owner = new Subscriber(client, "eu.orders");
        namesake = new Subscriber(client + ".eu", "orders");
        oldQueue = client + ".eu.orders";
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        shards = LinkedShards.start(
                directory, home -> TestEngine.withBrokerXml(home, RawProducer::withProtocols), "far");
    }

    @AfterAll
    static void stop() {
        shards.close();
    }

    @BeforeEach
    void completeUpgrade() {
        setLevel(Integer.MAX_VALUE);
    }

    private static void setLevel(int level) {
        List.of(0, 1).forEach(shard -> shards.shard(shard).featureLevel(level));
    }

    @ParameterizedTest
    @CsvSource({"AMQP, AMQP", "AMQP, CORE", "CORE, AMQP", "STOMP, STOMP", "STOMP, CORE", "AMQP, STOMP"})
    void newSubscriptionsAreSeparateInEveryLibrary(Library first, Library second) throws Exception {
        subscribe(first, owner, SELECTOR);
        publish();

        subscribe(second, namesake, SELECTOR);
        subscribe(second, owner, SELECTOR);
        awaitBacklogs(Map.of(owner.queue(), 1L, namesake.queue(), 0L));

        unsubscribe(first, namesake);
        awaitBacklogs(Map.of(owner.queue(), 1L));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sharedSubscriptionsAreSeparate(boolean isDurable) throws Exception {
        try (var first = connect(Library.AMQP, owner);
                var second = connect(Library.AMQP, namesake)) {
            for (var member = 0; member < 2; member++) {
                join(first.createSession(), owner, isDurable);
                join(second.createSession(), namesake, isDurable);
            }

            assertThat(queues()).extracting(Queue::getConsumerCount).containsExactly(2, 2);
        }
    }

    private void join(Session session, Subscriber subscriber, boolean isDurable) throws JMSException {
        if (isDurable) {
            session.createSharedDurableConsumer(session.createTopic(topic), subscriber.name());
        } else {
            session.createSharedConsumer(session.createTopic(topic), subscriber.name());
        }
    }

    @ParameterizedTest
    @EnumSource
    void oldSubscriptionBelongsToTheClientThatResumesIt(Library library) throws Exception {
        storeOldSubscription();

        subscribe(library, owner, SELECTOR);
        awaitBacklogs(Map.of(oldQueue, 1L));
        shards.shard(0).restart();

        subscribe(library, namesake, SELECTOR);
        awaitBacklogs(Map.of(oldQueue, 1L, namesake.queue(), 0L));
        unsubscribe(library, namesake);
        if (library == Library.STOMP) {
            unsubscribe(library, namesake); // Only JMS reports a missing subscription.
        }
        awaitBacklogs(Map.of(oldQueue, 1L));
        unsubscribe(library, owner);
        awaitBacklogs(Map.of());
    }

    @ParameterizedTest
    @EnumSource(names = {"CORE", "AMQP"})
    void onlyTheOwnerReplacesAnOldSubscription(Library library) throws Exception {
        storeOldSubscription();

        subscribe(library, namesake, OTHER_SELECTOR);
        awaitBacklogs(Map.of(oldQueue, 1L, namesake.queue(), 0L));
        unsubscribe(library, namesake);
        awaitBacklogs(Map.of(oldQueue, 1L));

        subscribe(library, owner, SELECTOR);
        subscribe(library, owner, OTHER_SELECTOR);
        awaitBacklogs(Map.of(owner.queue(), 0L));
    }

    @ParameterizedTest
    @EnumSource
    void oldSubscriptionCanBeEndedWithoutResumingIt(Library library) throws Exception {
        storeOldSubscription();

        unsubscribe(library, owner);

        awaitBacklogs(Map.of());
    }

    @Test
    void clientThatHasSubscribedDuringTheUpgradeIsTheOwner() throws Exception {
        setLevel(FeatureLevel.OLDEST);
        subscribe(Library.AMQP, owner, SELECTOR);
        publish();
        completeUpgrade();

        subscribe(Library.AMQP, namesake, SELECTOR);

        awaitBacklogs(Map.of(oldQueue, 1L, namesake.queue(), 0L));
    }

    @Test
    void userWhoseRoleHasTheUnescapedClientIdCanStillSubscribe() throws Exception {
        var user = new Credential("AKID" + owner.clientId(), "keyOfTheTestUser")
                .withRoles(List.of("quorummq-consume:" + topic, "quorummq-consume:" + namesake.clientId() + ".*"));
        List.of(0, 1).forEach(shard -> shards.shard(shard).credentials().put(user.secretId(), user));
        var factory =
                new JmsConnectionFactory("amqp://127.0.0.1:" + shards.shard(0).port());
        try (var connection = factory.createConnection(user.secretId(), user.secretKey())) {
            connection.setClientID(namesake.clientId());
            var session = connection.createSession();
            session.createDurableConsumer(session.createTopic(topic), namesake.name(), SELECTOR, false);
        }
        publish();

        subscribe(Library.AMQP, owner, SELECTOR);

        awaitBacklogs(Map.of(namesake.queue(), 1L, owner.queue(), 0L));
    }

    @Test
    void lostQueryDoesNotHideAnOldSubscription() throws Exception {
        storeOldSubscription();
        var network = shards.network;
        var isLosing = new AtomicBoolean(true);
        shards.network = (from, to, request, deliver) ->
                new String(request, ISO_8859_1).replace("\0", "").contains(oldQueue) && isLosing.getAndSet(false)
                        ? CompletableFuture.failedFuture(new IOException("lost"))
                        : deliver.get();
        try {
            subscribe(Library.STOMP, owner, SELECTOR);
        } finally {
            shards.network = network;
        }

        awaitBacklogs(Map.of(oldQueue, 1L));
    }

    /** The restart leaves only what release 0.5.0 has stored. */
    private void storeOldSubscription() throws Exception {
        setLevel(FeatureLevel.OLDEST);
        subscribe(Library.AMQP, owner, SELECTOR);
        publish();
        awaitBacklogs(Map.of(oldQueue, 1L));
        completeUpgrade();
        shards.shard(0).restart();
    }

    private void subscribe(Library library, Subscriber subscriber, String selector) throws Exception {
        if (library == Library.STOMP) {
            stomp(
                    subscriber,
                    "SUBSCRIBE\ndestination:%s\nsubscription-type:MULTICAST\nack:client\nselector:%s"
                            .formatted(topic, selector));
        } else {
            try (var connection = connect(library, subscriber)) {
                var session = connection.createSession();
                session.createDurableConsumer(session.createTopic(topic), subscriber.name(), selector, false);
            }
        }
        await().atMost(PATIENCE).until(() -> queues().stream().allMatch(queue -> queue.getConsumerCount() == 0));
    }

    private void unsubscribe(Library library, Subscriber subscriber) throws Exception {
        if (library == Library.STOMP) {
            stomp(subscriber, "UNSUBSCRIBE");
        } else {
            try (var connection = connect(library, subscriber)) {
                connection.createSession().unsubscribe(subscriber.name());
            }
        }
    }

    private static Connection connect(Library library, Subscriber subscriber) throws JMSException {
        var entry = shards.shard(0);
        return library == Library.CORE ? entry.core(subscriber.clientId()) : entry.amqp(subscriber.clientId());
    }

    private static void stomp(Subscriber subscriber, String request) throws IOException {
        try (var client = new RawProducer(shards.shard(0))) {
            client.write("CONNECT\naccept-version:1.2\nhost:localhost\nclient-id:%s\nlogin:%s\npasscode:%s\n\n\0"
                    .formatted(
                            subscriber.clientId(),
                            TestEngine.CREDENTIAL.secretId(),
                            TestEngine.CREDENTIAL.secretKey()));
            assertThat(client.readStompFrame()).startsWith("CONNECTED");
            client.write(
                    "%s\nid:1\ndurable-subscription-name:%s\nreceipt:1\n\n\0".formatted(request, subscriber.name()));
            assertThat(client.readStompFrame()).startsWith("RECEIPT");
        }
        await().atMost(PATIENCE)
                .until(() -> shards.shard(0).server().getSessions().stream()
                        .noneMatch(session ->
                                "STOMP".equals(session.getRemotingConnection().getProtocolName())));
    }

    private void publish() throws Exception {
        try (var connection = shards.shard(0).core()) {
            var session = connection.createSession();
            session.createProducer(session.createTopic(topic)).send(session.createTextMessage("waiting"));
        }
        await().atMost(PATIENCE).until(() -> queues().getFirst().getMessageCount() == 1);
    }

    private List<Queue> queues() throws Exception {
        return engine.server().getPostOffice().listQueuesForAddress(SimpleString.of(topic));
    }

    private void awaitBacklogs(Map<String, Long> expected) {
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(queues().stream()
                                .collect(Collectors.toMap(
                                        queue -> queue.getName().toString(), Queue::getMessageCount)))
                        .isEqualTo(expected));
    }
}
