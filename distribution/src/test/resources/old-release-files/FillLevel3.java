/* SPDX-License-Identifier: Apache-2.0 */
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.cmqclient.CmqReply;
import io.quorummq.core.credential.Credential;
import io.quorummq.upgrade.Mqtt5Connection;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Scanner;
import java.util.concurrent.CountDownLatch;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;

/**
 * Runs after Fill.java and uses the features that the first release did not have, for StoredLevel3DataContract to find. make.sh has
 * created the tenant and the credentials.
 */
final class FillLevel3 {
    private static final String USER = System.getenv("QUORUMMQ_SECRET_ID");
    private static final String KEY = System.getenv("QUORUMMQ_SECRET_KEY");
    private static final Duration WAIT = Duration.ofSeconds(30);
    private static final int ENDPOINT_PORT = Integer.getInteger("push.port");

    private final Properties facts = new Properties();
    private final CmqClient cmq;
    private final CmqClient writer;
    private final int leaderPort;

    private FillLevel3(int portOffset, int nodes) throws Exception {
        cmq = cmq(portOffset, new Credential(USER, KEY));
        writer = cmq(portOffset, new Credential("AKIDwriter", "keyOfTheWriter"));
        leaderPort = 61616 + portOffset + leader(9090 + portOffset, nodes);
    }

    private static CmqClient cmq(int portOffset, Credential credential) {
        return new CmqClient(
                URI.create("http://127.0.0.1:" + (8080 + portOffset)),
                credential,
                CmqClientSettings.DEFAULT,
                InstantSource.system(),
                new Random());
    }

    private static int leader(int adminPort, int nodes) throws Exception {
        for (var node = 0; ; node = (node + 1) % nodes) {
            var url = URI.create("http://127.0.0.1:" + (adminPort + node) + "/health/leader")
                    .toURL();
            if (((HttpURLConnection) url.openConnection()).getResponseCode() == 200) {
                return node;
            }
        }
    }

    /** Takes the same arguments as Fill.java, and adds to its file. */
    public static void main(String[] arguments) {
        try {
            fill(arguments);
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1); // the clients' threads would keep the process alive
        }
    }

    private static void fill(String[] arguments) throws Exception {
        var fill = new FillLevel3(Integer.parseInt(arguments[0]), Integer.parseInt(arguments[1]));
        var file = Path.of(arguments[2]);
        try (var in = Files.newBufferedReader(file)) {
            fill.facts.load(in);
        }
        fill.trace();
        fill.topics();
        fill.rewind();
        fill.tenant();
        fill.halfMessages();
        fill.halfMessagesOfAWriter();
        fill.lastValues();
        fill.mqtt();
        fill.mqtt5();
        fill.stomp();
        fill.openWire();
        fill.push();
        fill.facts.setProperty("filled-at", "" + System.currentTimeMillis());
        try (var out = Files.newBufferedWriter(file)) {
            fill.facts.store(out, null);
        }
        // The push endpoint has to outlive the nodes: make.sh stops this process after them.
        System.out.println("filled");
    }

    private void trace() {
        call("CreateQueue queueName=traced trace=1");
        facts.setProperty(
                "traced.msgId", call("SendMessage queueName=traced msgBody=x").text("msgId"));
        consume("traced");
    }

    private void topics() {
        call("CreateQueue queueName=fruit maxQps=1000");
        call("CreateQueue queueName=north");
        call("CreateTopic topicName=by-tag maxMsgSize=2048");
        call("Subscribe topicName=by-tag subscriptionName=apples protocol=queue endpoint=fruit filterTag.1=apple");
        call("CreateTopic topicName=by-key filterType=2");
        call("Subscribe topicName=by-key subscriptionName=north protocol=queue endpoint=north bindingKey.1=north.*");
        call("PublishMessage topicName=by-tag msgBody=old msgTag.1=apple");
        call("PublishMessage topicName=by-key msgBody=old routingKey=north.oslo");
    }

    /** Two of three messages are consumed. */
    private void rewind() {
        facts.setProperty("rewind.start", "" + (System.currentTimeMillis() / 1000 - 5));
        call("CreateQueue queueName=kept rewindSeconds=86400");
        call("SendMessage queueName=kept msgBody=first");
        call("BatchSendMessage queueName=kept msgBody.1=second msgBody.2=third");
        consume("kept");
        consume("kept");
    }

    private void tenant() {
        call("CreateQueue queueName=orders tenant=acme");
        call("SendMessage queueName=orders msgBody=of-acme tenant=acme");
    }

    /** Three are undecided, and one is rolled back. */
    private void halfMessages() throws Exception {
        call("CreateQueue queueName=half transaction=1 firstQueryInterval=86400");
        for (var name : new String[] {"to-commit", "to-roll-back", "rolled-back"}) {
            var sent = call("SendMessage queueName=half transaction=1 msgBody=" + name);
            facts.setProperty("half." + name, sent.text("msgId"));
        }
        call("ConfirmTransaction queueName=half state=rollback msgId=" + facts.getProperty("half.rolled-back"));
        try (var factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + leaderPort);
                var jms = factory.createContext(USER, KEY)) {
            jms.createProducer()
                    .setProperty("CMQ_TRANSACTION", "prepare")
                    .setProperty("CMQ_TRANSACTION_ID", "order-17")
                    .setJMSReplyTo(jms.createQueue("replies"))
                    .send(jms.createQueue("half"), "over JMS");
        }
    }

    /** Two are undecided, and their sender has no permission but to send. */
    private void halfMessagesOfAWriter() {
        call("CreateQueue queueName=half-of-writer transaction=1 firstQueryInterval=1");
        for (var body : new String[] {"to-commit", "to-roll-back"}) {
            var sent = writer.call(
                    "SendMessage", Map.of("queueName", "half-of-writer", "transaction", "1", "msgBody", body));
            facts.setProperty("half-of-writer." + body, sent.join().text("msgId"));
        }
    }

    private void lastValues() {
        call("DeclareQueue queueName=last-values lastValueKey=item");
        try (var factory = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + leaderPort);
                var jms = factory.createContext(USER, KEY)) {
            var producer = jms.createProducer().setProperty("item", "apple");
            producer.send(jms.createQueue("last-values"), "replaced");
            producer.send(jms.createQueue("last-values"), "latest");
        }
    }

    /** A persistent session with two waiting messages, and a retained message. */
    private void mqtt() throws Exception {
        var sensor = mqtt("sensor", false);
        sensor.subscribe("commands/#", 2);
        sensor.disconnect();
        sensor.close();
        var publisher = mqtt("publisher", true);
        publisher.publish("commands/a", "at least once".getBytes(UTF_8), 1, false);
        publisher.publish("commands/b", "exactly once".getBytes(UTF_8), 2, false);
        publisher.publish("state/door", "open".getBytes(UTF_8), 1, true);
        publisher.disconnect();
        publisher.close();
    }

    private MqttClient mqtt(String clientId, boolean isClean) throws Exception {
        var options = new MqttConnectOptions();
        options.setUserName(USER);
        options.setPassword(KEY.toCharArray());
        options.setCleanSession(isClean);
        var client = new MqttClient("tcp://127.0.0.1:" + leaderPort, clientId, null);
        client.connect(options);
        return client;
    }

    /** A session that expires after 7 days, with a subscription id and a waiting message. */
    private void mqtt5() throws Exception {
        try (var meter = new Mqtt5Connection(leaderPort, USER, KEY, "meter", 7 * 24 * 3600)) {
            meter.subscribe("tariffs/#", 7);
        }
        try (var publisher = new Mqtt5Connection(leaderPort, USER, KEY, "publisher", 0)) {
            publisher.publish("tariffs/day", "old");
        }
    }

    /** A message in a queue, and a durable subscription with a waiting message. */
    private void stomp() throws Exception {
        call("CreateQueue queueName=other-protocols");
        try (var socket = new Socket("127.0.0.1", leaderPort)) {
            socket.setSoTimeout((int) WAIT.toMillis());
            var in = new Scanner(socket.getInputStream(), UTF_8).useDelimiter("\0");
            var out = socket.getOutputStream();
            out.write("CONNECT\naccept-version:1.2\nhost:x\nclient-id:stomp-client\nlogin:%s\npasscode:%s\n\n\0"
                    .formatted(USER, KEY)
                    .getBytes(UTF_8));
            in.next();
            for (var frame : new String[] {
                "SEND\ndestination:other-protocols\npersistent:true\nreceipt:1\n\nover STOMP",
                "SUBSCRIBE\nid:1\ndestination:news-stomp\nsubscription-type:MULTICAST\n"
                        + "durable-subscription-name:news\nreceipt:2\n\n",
                "UNSUBSCRIBE\nid:1\nreceipt:3\n\n",
                // Level 3 creates the subscription as an anycast queue, which gets only what is addressed to it.
                "SEND\ndestination:news-stomp\\c\\cstomp-client.news\npersistent:true\nreceipt:4\n\nold"
            }) {
                out.write((frame + "\0").getBytes(UTF_8));
                var response = in.next();
                if (!response.strip().startsWith("RECEIPT")) {
                    throw new IllegalStateException("a STOMP frame was rejected: " + response);
                }
            }
        }
    }

    /** A message in a queue, and a durable subscription with a selector and a waiting message. */
    private void openWire() throws Exception {
        var connection = new org.apache.activemq.ActiveMQConnectionFactory("tcp://127.0.0.1:" + leaderPort)
                .createConnection(USER, KEY);
        connection.setClientID("openwire-client");
        var session = connection.createSession(false, javax.jms.Session.AUTO_ACKNOWLEDGE);
        session.createProducer(session.createQueue("other-protocols")).send(session.createTextMessage("over OpenWire"));
        var topic = session.createTopic("news-openwire");
        session.createDurableSubscriber(topic, "news", "JMSPriority > 1", false).close();
        session.createProducer(topic).send(session.createTextMessage("old"));
        connection.close();
    }

    /** The endpoint rejects the first of two ordered messages, so both wait. */
    private void push() throws Exception {
        var posted = new CountDownLatch(1);
        var endpoint = HttpServer.create(new InetSocketAddress("127.0.0.1", ENDPOINT_PORT), 0);
        endpoint.createContext("/", exchange -> {
            exchange.sendResponseHeaders(503, -1);
            exchange.close();
            posted.countDown();
        });
        endpoint.start();
        call("CreateTopic topicName=pushed");
        call("Subscribe topicName=pushed subscriptionName=hook protocol=http notifyContentFormat=SIMPLIFIED ordered=1"
                + " signatureKey=whsec_c3RvcmVkLWtleS1vZi10aGUtc3Vic2NyaXB0aW9u deadLetterQueueName=dead"
                + " endpoint=http://127.0.0.1:" + ENDPOINT_PORT + "/hook");
        call("BatchPublishMessage topicName=pushed msgBody.1=first msgBody.2=second");
        posted.await();
    }

    private void consume(String queue) {
        var message = cmq.receiveMessage(queue, WAIT).join().orElseThrow();
        cmq.deleteMessage(queue, message.receiptHandle()).join();
    }

    private CmqReply call(String request) {
        var words = request.split(" ");
        var parameters = new HashMap<String, String>();
        for (var i = 1; i < words.length; i++) {
            parameters.put(words[i].split("=", 2)[0], words[i].split("=", 2)[1]);
        }
        return cmq.call(words[0], parameters).join();
    }
}
