/* SPDX-License-Identifier: Apache-2.0 */
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.core.credential.Credential;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * Stores one of everything in a running cluster, for StoredHomesContract to find. Notes what only it could know. Started by
 * make.sh, with the jars of the version that is to store it.
 */
final class Fill {
    private static final Credential LOGIN =
            new Credential(System.getenv("QUORUMMQ_SECRET_ID"), System.getenv("QUORUMMQ_SECRET_KEY"));
    private static final Duration NOW = Duration.ZERO;
    private static final Duration WAIT = Duration.ofSeconds(20);

    private final Properties facts = new Properties();
    private final CmqClient cmq;
    private final String coreAddress;
    private final Connection core;
    private final Connection amqp;

    private Fill(int portOffset, int nodes) throws Exception {
        cmq = new CmqClient(
                URI.create("http://127.0.0.1:" + (8080 + portOffset)),
                LOGIN,
                CmqClientSettings.DEFAULT,
                InstantSource.system(),
                new Random());
        coreAddress = addresses("tcp", 61616 + portOffset, nodes)
                + "?reconnectAttempts=0&failoverAttempts=-1&useTopologyForLoadBalancing=false"
                + "&initialConnectAttempts=100&retryInterval=50&callTimeout=10000";
        core = connect(new ActiveMQConnectionFactory(coreAddress), "core-client");
        amqp = connect(
                new JmsConnectionFactory("failover:" + addresses("amqp", 5672 + portOffset, nodes)), "amqp-client");
    }

    /** The node that leads is one of them. */
    private static String addresses(String protocol, int port, int nodes) {
        return IntStream.range(port, port + nodes)
                .mapToObj(each -> protocol + "://127.0.0.1:" + each)
                .collect(Collectors.joining(",", "(", ")"));
    }

    private static Connection connect(ConnectionFactory factory, String clientId) throws Exception {
        var connection = factory.createConnection(LOGIN.secretId(), LOGIN.secretKey());
        connection.setClientID(clientId);
        connection.start();
        return connection;
    }

    /** Arguments: the offset of the first node's ports, the number of nodes, and the file for what is noted. */
    public static void main(String[] arguments) throws Exception {
        var fill = new Fill(Integer.parseInt(arguments[0]), Integer.parseInt(arguments[1]));
        fill.queues();
        fill.bodies(fill.core, "core");
        fill.bodies(fill.amqp, "amqp");
        fill.topic(fill.core, "core");
        fill.topic(fill.amqp, "amqp");
        fill.copies();
        fill.delayed();
        fill.pages();
        fill.largeMessages();
        fill.deadLetters();
        fill.sentOnce();
        fill.preparedTransactions();
        fill.leases();
        fill.core.close();
        fill.amqp.close();
        fill.cmq.close();
        fill.facts.setProperty("filled-at", "" + System.currentTimeMillis());
        try (var out = Files.newBufferedWriter(Path.of(arguments[2]))) {
            fill.facts.store(out, null);
        }
    }

    private void queues() {
        cmq.createQueue("dead", Map.of()).join();
        cmq.createQueue(
                        "attributes",
                        Map.of(
                                "maxMsgHeapNum", "2000000",
                                "pollingWaitSeconds", "3",
                                "visibilityTimeout", "40",
                                "maxMsgSize", "2048",
                                "msgRetentionSeconds", "1000000",
                                "rewindSeconds", "600",
                                "deadLetterPolicy",
                                        "{\"deadLetterQueue\":\"dead\",\"policy\":1,\"maxTimeToLive\":43200}"))
                .join();
        facts.setProperty(
                "create-time",
                cmq.call("GetQueueAttributes", Map.of("queueName", "attributes"))
                        .join()
                        .text("createTime"));
        cmq.createQueue("cmq", Map.of()).join();
        cmq.sendMessage("cmq", "first", NOW).join();
        cmq.batchSendMessage("cmq", List.of("second", "\u4e09 \ud83d\ude00"), NOW)
                .join();
    }

    private void bodies(Connection connection, String name) throws Exception {
        try (var session = connection.createSession();
                var producer = session.createProducer(session.createQueue("bodies-" + name))) {
            var bytes = session.createBytesMessage();
            bytes.writeBytes(new byte[] {0, 1, -1});
            var map = session.createMapMessage();
            map.setInt("one", 1);
            map.setString("two", "zwei");
            var stream = session.createStreamMessage();
            stream.writeLong(1L);
            stream.writeString("zwei");
            var object = session.createObjectMessage(new ArrayList<>(List.of("one", 2)));
            for (var message :
                    List.of(session.createTextMessage("text"), bytes, map, stream, object, session.createMessage())) {
                message.setBooleanProperty("aBoolean", true);
                message.setByteProperty("aByte", (byte) 1);
                message.setShortProperty("aShort", (short) 2);
                message.setIntProperty("anInt", 3);
                message.setLongProperty("aLong", 4);
                message.setFloatProperty("aFloat", 5.5f);
                message.setDoubleProperty("aDouble", 6.5);
                message.setStringProperty("aString", "seven");
                message.setStringProperty("JMSXGroupID", "group");
                message.setJMSCorrelationID("correlation");
                message.setJMSType("type");
                message.setJMSReplyTo(session.createQueue("replies"));
                producer.send(message, DeliveryMode.PERSISTENT, 7, 0);
                facts.setProperty("sent-at." + name, "" + message.getJMSTimestamp());
            }
        }
    }

    private void topic(Connection connection, String name) throws Exception {
        try (var session = connection.createSession()) {
            var topic = session.createTopic("news-" + name);
            session.createDurableSubscriber(topic, "alone").close();
            session.createSharedDurableConsumer(topic, "shared").close();
            session.createDurableSubscriber(topic, "some", "anInt > 1", false).close();
            for (int i = 1; i <= 2; i++) {
                var message = session.createTextMessage("news " + i);
                message.setIntProperty("anInt", i);
                send(session, session.createProducer(topic), message);
            }
        }
    }

    /** By the divert that make.sh has configured. */
    private void copies() throws Exception {
        try (var session = core.createSession()) {
            send(session, session.createProducer(session.createTopic("originals")), session.createTextMessage("old"));
        }
    }

    /** In no order, to the queue of nobody's rules, so that nothing grows too old. */
    private void delayed() throws Exception {
        var delays = List.of(
                Duration.ofDays(300),
                Duration.ofMinutes(30),
                Duration.ofDays(40),
                Duration.ofSeconds(110),
                Duration.ofHours(5));
        for (var connection : List.of(core, amqp)) {
            try (var session = connection.createSession()) {
                for (var delay : delays) {
                    var producer = session.createProducer(session.createQueue("delayed"));
                    producer.setDeliveryDelay(delay.toMillis());
                    send(session, producer, session.createTextMessage(delay.toString()));
                }
            }
        }
        for (var delay : delays) {
            cmq.sendMessage("delayed", delay.toString(), delay).join();
        }
    }

    /** make.sh lets few of them stay in memory. The first are taken. */
    private void pages() throws Exception {
        try (var session = core.createSession(true, Session.SESSION_TRANSACTED)) {
            var queue = session.createQueue("paged");
            for (int i = 0; i < 200; i++) {
                send(session, session.createProducer(queue), session.createTextMessage(i + " " + "x".repeat(1000)));
            }
            session.commit();
            var consumer = session.createConsumer(queue);
            for (int i = 0; i < 50; i++) {
                consumer.receive(WAIT.toMillis());
            }
            session.commit();
        }
    }

    private void largeMessages() throws Exception {
        for (var connection : List.of(core, amqp)) {
            try (var session = connection.createSession()) {
                BytesMessage message = session.createBytesMessage();
                for (int i = 0; i < 300_000; i++) {
                    message.writeByte((byte) i);
                }
                send(session, session.createProducer(session.createQueue("large")), message);
            }
        }
    }

    private void deadLetters() throws Exception {
        cmq.createQueue(
                        "given-up",
                        Map.of(
                                "visibilityTimeout", "1",
                                "deadLetterPolicy",
                                        "{\"deadLetterQueue\":\"dead\",\"policy\":0,\"maxReceiveCount\":1}"))
                .join();
        cmq.sendMessage("given-up", "over CMQ", NOW).join();
        cmq.receiveMessage("given-up", WAIT).join().orElseThrow();
        try (var session = core.createSession(true, Session.SESSION_TRANSACTED)) {
            var queue = session.createQueue("rolled-back");
            send(session, session.createProducer(queue), session.createTextMessage("over JMS"));
            session.commit();
            var consumer = session.createConsumer(queue);
            for (int i = 0; i < 10; i++) {
                consumer.receive(WAIT.toMillis());
                session.rollback();
            }
            // expires while the files lie there
            var producer = session.createProducer(session.createQueue("expiring"));
            producer.setTimeToLive(Duration.ofMinutes(1).toMillis());
            send(session, producer, session.createTextMessage("expired"));
            session.commit();
        }
        while (cmq.queueAttributes("dead").join().activeMessages() == 0) {
            // gets nothing, but lets the time pass until the lease ends
            cmq.receiveMessage("given-up", Duration.ofSeconds(1)).join();
        }
    }

    private void sentOnce() throws Exception {
        cmq.createQueue("once", Map.of()).join();
        var sent = cmq.call("SendMessage", Map.of("queueName", "once", "msgBody", "cmq", "deduplicationId", "first"));
        facts.setProperty("once.msgId", sent.join().text("msgId"));
        for (var connection : List.of(core, amqp)) {
            try (var session = connection.createSession()) {
                var message = session.createTextMessage("jms");
                message.setStringProperty("_AMQ_DUPL_ID", "second");
                send(session, session.createProducer(session.createQueue("once")), message);
            }
        }
    }

    /** Three that nobody has ended: two sends, and a receive. */
    private void preparedTransactions() throws Exception {
        try (var session = core.createSession()) {
            send(session, session.createProducer(session.createQueue("prepared")), session.createTextMessage("taken"));
        }
        var factory = new ActiveMQXAConnectionFactory(coreAddress);
        try (var connection = factory.createXAConnection(LOGIN.secretId(), LOGIN.secretKey())) {
            connection.start();
            for (var name : List.of("receive", "to-commit", "to-roll-back")) {
                var session = connection.createXASession();
                var resource = session.getXAResource();
                var id = new Branch(name);
                resource.start(id, XAResource.TMNOFLAGS);
                var queue = session.createQueue("prepared");
                if (name.equals("receive")) {
                    session.createConsumer(queue).receive(WAIT.toMillis());
                } else {
                    send(session, session.createProducer(queue), session.createTextMessage(name));
                }
                resource.end(id, XAResource.TMSUCCESS);
                resource.prepare(id);
            }
        }
    }

    /** The first was received twice, the second once, the third never. */
    private void leases() {
        cmq.createQueue("leased", Map.of("visibilityTimeout", "1")).join();
        cmq.sendMessage("leased", "twice", NOW).join();
        cmq.receiveMessage("leased", WAIT).join().orElseThrow();
        cmq.setQueueAttributes("leased", Map.of("visibilityTimeout", "43200")).join();
        var twice = cmq.receiveMessage("leased", WAIT).join().orElseThrow();
        cmq.sendMessage("leased", "once", NOW).join();
        var once = cmq.receiveMessage("leased", WAIT).join().orElseThrow();
        cmq.sendMessage("leased", "never", NOW).join();
        facts.setProperty("leased.handle", once.receiptHandle());
        facts.setProperty("leased.first-received-at", "" + twice.firstDequeued().getEpochSecond());
    }

    private static void send(Session session, MessageProducer producer, Message message) throws Exception {
        producer.send(message);
        producer.close();
    }

    private record Branch(String name) implements Xid {
        @Override
        public int getFormatId() {
            return 1;
        }

        @Override
        public byte[] getGlobalTransactionId() {
            return name.getBytes();
        }

        @Override
        public byte[] getBranchQualifier() {
            return new byte[] {1};
        }
    }
}
