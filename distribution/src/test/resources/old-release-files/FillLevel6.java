/* SPDX-License-Identifier: Apache-2.0 */

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.upgrade.Mqtt5Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSContext;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * Uses the features of level 6, and stores the objects whose defaults or ownership change with level 7, for
 * StoredLevel6DataTest to find. make.sh has added users-of-level-6.txt and declared the queues of the address "shop".
 */
final class FillLevel6 {
    private static final String ADMINISTRATOR = System.getenv("QUORUMMQ_SECRET_ID");
    private static final String ADMINISTRATOR_KEY = System.getenv("QUORUMMQ_SECRET_KEY");
    /** The key of every user that this class creates. */
    private static final String KEY = "keyOfTheSubscribers";

    private final HttpClient http = HttpClient.newHttpClient();
    private final int portOffset;
    private final ConnectionFactory core;
    private final ConnectionFactory amqp;

    private FillLevel6(int portOffset) {
        this.portOffset = portOffset;
        core = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + (61616 + portOffset));
        amqp = new JmsConnectionFactory("amqp://127.0.0.1:" + (5672 + portOffset));
    }

    /** Takes the same arguments as Fill.java, and adds to its file. */
    public static void main(String[] arguments) {
        try {
            fill(arguments);
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
        // The consumer of the queue "seen" must not close its connection.
        Runtime.getRuntime().halt(0);
    }

    private static void fill(String[] arguments) throws Exception {
        var fill = new FillLevel6(Integer.parseInt(arguments[0]));
        fill.tenants();
        fill.limits();
        fill.qualifiedQueue();
        fill.webhooks();
        fill.durableSubscriptions();
        fill.mqttNamesWithColons();
        fill.seenMessage();
        var file = Path.of(arguments[2]);
        var facts = new Properties();
        try (var in = Files.newBufferedReader(file)) {
            facts.load(in);
        }
        facts.setProperty("filled-at", "" + System.currentTimeMillis());
        try (var out = Files.newBufferedWriter(file)) {
            facts.store(out, null);
        }
    }

    private void tenants() throws Exception {
        administer("PUT /tenants/team", "");
        administer("PUT /tenants/closed", "");
        administer("DELETE /tenants/closed", "");
    }

    private void limits() throws Exception {
        administer("PUT /queues/four-days", "");
        administer("POST /queues/four-days/messages", "old");
        administer("PUT /queues/four-days?tenant=team", "");
        administer("PUT /queues/native-ranges", """
                {"retentionSeconds": 31536000, "maxMessages": 1000}""");
        administer("PUT /queues/no-limits", "");
        administer("PATCH /queues/no-limits", """
                {"retentionSeconds": null, "maxMessageBytes": null, "maxMessages": null}""");
    }

    private void qualifiedQueue() throws Exception {
        administer("PATCH /queues/pack", "{\"visibilityTimeout\": 88}");
        administer("POST /queues/pack/messages", "old");
    }

    /** Each user creates the webhook of its name. The last one is removed afterward. */
    private void webhooks() throws Exception {
        administer("PUT /topics/alerts", "");
        for (var user : List.of("subscriber", "departed")) {
            administer("PUT /users/" + user, """
                    {"secretKey": "%s", "roles": ["quorummq-consume:alerts", "quorummq-consume:bulletins",
                     "quorummq-consume:%s-core.*", "quorummq-consume:%<s-amqp.*"]}""".formatted(KEY, user));
            call(user, KEY, "PUT /topics/alerts/subscriptions/" + user, """
                    {"protocol": "http", "endpoint": "http://127.0.0.1:%d/alerts/%s?token=tokenOfTheWebhook",
                     "contentFormat": "SIMPLIFIED"}""".formatted(Integer.getInteger("push.port"), user));
        }
        administer("DELETE /users/departed", "");
    }

    /** A restricted user has one subscription of each protocol, with a waiting message. */
    private void durableSubscriptions() throws Exception {
        administer("PUT /topics/bulletins", "");
        for (var factory : List.of(core, amqp)) {
            try (var jms = factory.createContext("subscriber", KEY)) {
                jms.setClientID(factory == core ? "subscriber-core" : "subscriber-amqp");
                jms.createDurableConsumer(jms.createTopic("bulletins"), "all").close();
            }
        }
        administer("POST /topics/bulletins/messages", "old");
    }

    private void mqttNamesWithColons() throws Exception {
        var port = 61616 + portOffset;
        try (var device = new Mqtt5Connection(port, ADMINISTRATOR, ADMINISTRATOR_KEY, "fe80::1", 7 * 24 * 3600)) {
            device.subscribe("devices/fe80::1", 6);
        }
        try (var publisher = new Mqtt5Connection(port, ADMINISTRATOR, ADMINISTRATOR_KEY, "publisher", 0)) {
            publisher.publish("devices/fe80::1", "old");
        }
    }

    /** The application has received the message when its process ends. */
    private void seenMessage() {
        var jms = amqp.createContext(ADMINISTRATOR, ADMINISTRATOR_KEY, JMSContext.CLIENT_ACKNOWLEDGE);
        jms.createProducer().send(jms.createQueue("seen"), "old");
        Objects.requireNonNull(jms.createConsumer(jms.createQueue("seen")).receive(60_000));
    }

    private void administer(String request, String body) throws Exception {
        call(ADMINISTRATOR, ADMINISTRATOR_KEY, request, body);
    }

    private void call(String user, String key, String request, String body) throws Exception {
        var words = request.split(" ");
        var response = http.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (8080 + portOffset) + "/api/v1" + words[1]))
                        .header("Authorization", "Basic " + Base64.getEncoder().encodeToString((user + ":" + key).getBytes(UTF_8)))
                        .method(words[0], BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
        if (response.statusCode() >= 300) {
            throw new IllegalStateException(request + " failed: " + response.body());
        }
    }
}
