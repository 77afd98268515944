/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static io.quorummq.upgrade.ReleaseFixtures.LOGIN;
import static io.quorummq.upgrade.StoredDataContract.WAIT;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.InProcessCommand;
import io.quorummq.cli.RootCommand;
import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cli.queue.QueueCommand;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.core.credential.Credential;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSRuntimeException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory;
import org.apache.activemq.transport.stomp.StompConnection;

/** Observes the default behavior of a single node for queues and users that it creates. */
final class BehaviorTable {
    private static final String KEY = "keyOfTheNewUser-0123";
    private static final int LARGE_BYTES = 5 << 20;

    private final InstanceDirectory home;
    private final NodeEndpoints node;
    private final StringBuilder rows = new StringBuilder();

    BehaviorTable(InstanceDirectory home, NodeEndpoints node) {
        this.home = home;
        this.node = node;
    }

    /**
     * Returns one line per behavior.
     *
     * @param crash kills the node, and returns when it serves again
     */
    TextTable observe(Callable<?> crash) throws Exception {
        queues();
        users();
        routing();
        row("checked send to a full queue of another shard", this::sendToFullRemoteQueue);
        row(
                "audit.log records a new user",
                () -> Files.readString(home.log().resolve("audit.log")).contains("new-full"));
        row("Qpid JMS redelivered flag after a crash", () -> redeliveredFlag(crash));
        return new TextTable(rows.toString());
    }

    /** A failure is recorded as the result, so that it does not hide the other rows. */
    private void row(String name, Callable<Object> probe) {
        Object result;
        try {
            result = probe.call();
        } catch (Exception | AssertionError e) {
            result = e;
        }
        rows.append("%-52s| %s\n".formatted(name, result));
    }

    private void queues() throws Exception {
        command("queue", "create", "new-command");
        node.require(LOGIN, "PUT /queues/new-rest");
        node.require(LOGIN, "PUT /topics/new-topic");
        node.console(LOGIN).call("CreateQueue", Map.of("queueName", "new-console"));
        try (var cmq = node.cmq(LOGIN)) {
            cmq.callAndWait("CreateQueue", Map.of("queueName", "new-cmq"));
        }
        for (var origin : List.of("command", "rest", "console", "cmq")) {
            row("retention and size limit of a queue from " + origin, () -> {
                var queue = node.require(LOGIN, "GET /queues/new-" + origin);
                return number(queue, "retentionSeconds") + " " + number(queue, "maxMessageBytes");
            });
        }
        row("5 MB message for a topic from rest", () -> {
            try (var jms = amqp(JMSContext.AUTO_ACKNOWLEDGE)) {
                return outcome(() -> jms.createProducer().send(jms.createTopic("new-topic"), new byte[LARGE_BYTES]));
            }
        });
        row("5 MB body, read after its consumer has closed", this::largeBody);
        row("REST send to a name in another letter case", () -> status(LOGIN, "POST /queues/NEW-REST/messages x"));
        row("queue delete asks at a terminal", this::deletionAsks);
    }

    private static String number(String json, String member) {
        var found = Pattern.compile("\"" + member + "\":(\\d+)").matcher(json);
        return found.find() ? found.group(1) : "none";
    }

    private int largeBody() throws Exception {
        try (var factory = node.core();
                var jms = factory.createContext(LOGIN.secretId(), LOGIN.secretKey())) {
            var queue = jms.createQueue("new-command");
            jms.createProducer().send(queue, new byte[LARGE_BYTES]);
            var consumer = jms.createConsumer(queue);
            var message = consumer.receive(WAIT.toMillis());
            consumer.close();
            return message.getBody(byte[].class).length;
        }
    }

    private boolean deletionAsks() {
        var isAsked = new AtomicBoolean();
        var terminal = new Terminal(true, Terminal.ofThisProcess().poller());
        var support =
                new CmqCommandSupport(Map.of(), home.directory(), InstantSource.system(), new SecureRandom(), terminal);
        var queue = new QueueCommand(support, question -> {
            isAsked.set(true);
            return Optional.of(false);
        });
        var words = List.of("queue", "delete", "new-console", "--home=" + home.directory());
        RootCommand.commandLine(words, Map.of("queue", () -> queue))
                .setOut(new PrintWriter(Writer.nullWriter()))
                .setErr(new PrintWriter(Writer.nullWriter()))
                .execute(words.toArray(String[]::new));
        return isAsked.get();
    }

    private void users() throws Exception {
        var administrator = addUser("new-admin", "--role=quorummq-admin");
        row(
                "user without a grant, by command",
                () -> InProcessCommand.run(home, "credential", "add", "new-none")
                                        .exitCode()
                                == 0
                        ? "created"
                        : "rejected");
        row("user without a grant, by REST", () -> status(administrator, "PUT /users/new-none-rest"));
        row("user with a key of one character", () -> status(administrator, """
                PUT /users/new-short {"roles": ["quorummq-send:a"], "secretKey": "k"}"""));
        row("administrator: send, browse, users, console users", () -> access(administrator));
        row(
                "full access: send, browse, users, console users",
                () -> access(addUser("new-full", "--role=quorummq-full-access")));
        row(
                "viewer: send, browse, users, console users",
                () -> access(addUser("new-viewer", "--role=quorummq-viewer")));
        row("sender: send, browse, users, console users", () -> access(addUser("new-sender", "--send=new-rest")));
        row("previous key after a new one was set", () -> {
            var user = addUser("new-rotated", "--send=new-rest");
            command("credential", "set", user.secretId(), "--new-key");
            return status(user, "GET /queues");
        });
        row("deletion of another user's subscription", () -> {
            node.require(LOGIN, """
                    PUT /topics/new-topic/subscriptions/all {"protocol": "queue", "endpoint": "new-rest"}""");
            return status(addUser("new-consumer", "--consume=new-topic"), "DELETE /topics/new-topic/subscriptions/all");
        });
        row("subscription is held when its owner is removed", () -> {
            node.require(addUser("new-owner", "--role=quorummq-full-access"), """
                    PUT /topics/new-topic/subscriptions/own {"protocol": "queue", "endpoint": "new-cmq"}""");
            command("credential", "remove", "new-owner");
            await().atMost(WAIT)
                    .until(() -> node.require(LOGIN, "GET /topics/new-topic/subscriptions/own")
                            .contains("holdReason"));
            return true;
        });
    }

    private Credential addUser(String name, String grant) {
        command("credential", "add", name, grant, "--secret-key=" + KEY);
        return new Credential(name, KEY);
    }

    private String access(Credential user) throws Exception {
        return status(user, "POST /queues/new-rest/messages x") + " " + status(user, "GET /queues/new-rest/messages")
                + " " + status(user, "GET /users") + " " + node.console(user).status("DescribeUsers");
    }

    private void routing() {
        row("STOMP send to /queue/NAME reaches the queue NAME", this::stompPrefix);
        row("JMS deliveries before a message goes to DLQ", this::deliveriesBeforeDeadLetter);
        row("REST deliveries before a message goes to DLQ", this::releasesBeforeDeadLetter);
        row("expired message goes to ExpiryQueue", () -> {
            try (var jms = amqp(JMSContext.AUTO_ACKNOWLEDGE)) {
                jms.createProducer()
                        .setTimeToLive(1)
                        .setProperty("row", "expiry")
                        .send(jms.createQueue("new-expiring"), "x");
                await().atMost(WAIT).until(() -> {
                    // A receive makes the broker notice the expiry before its next scan.
                    node.require(LOGIN, "POST /queues/new-expiring/receive");
                    return node.require(LOGIN, "GET /queues/ExpiryQueue/messages")
                            .contains("new-expiring");
                });
                return true;
            }
        });
        row("half message for a queue without transactions", () -> {
            try (var jms = amqp(JMSContext.AUTO_ACKNOWLEDGE)) {
                return outcome(() -> jms.createProducer()
                        .setProperty("CMQ_TRANSACTION", "prepare")
                        .setProperty("CMQ_TRANSACTION_ID", "order-1")
                        .setJMSReplyTo(jms.createQueue("new-replies"))
                        .send(jms.createQueue("new-rest"), "x"));
            }
        });
    }

    private boolean stompPrefix() throws Exception {
        var stomp = new StompConnection();
        stomp.open("127.0.0.1", node.acceptorPort());
        try {
            stomp.connect(LOGIN.secretId(), LOGIN.secretKey());
            stomp.send("/queue/new-stomp", "x", null, new HashMap<>(Map.of("receipt", "1")));
            stomp.receive(WAIT.toMillis());
        } finally {
            stomp.close();
        }
        return status(LOGIN, "POST /queues/new-stomp/receive-raw") == 200;
    }

    private int deliveriesBeforeDeadLetter() {
        try (var factory = node.core();
                var jms = factory.createContext(LOGIN.secretId(), LOGIN.secretKey(), JMSContext.SESSION_TRANSACTED)) {
            var queue = jms.createQueue("new-failing");
            jms.createProducer().send(queue, "failing over JMS");
            jms.commit();
            var consumer = jms.createConsumer(queue);
            var deliveries = new int[1];
            await().pollInSameThread().atMost(WAIT).until(() -> {
                if (consumer.receiveNoWait() != null) {
                    deliveries[0]++;
                    jms.rollback();
                }
                return isDeadLetter("failing over JMS");
            });
            return deliveries[0];
        }
    }

    private int releasesBeforeDeadLetter() throws Exception {
        node.require(LOGIN, "PUT /queues/new-released");
        node.require(LOGIN, "POST /queues/new-released/messages failing over REST");
        var deliveries = new int[1];
        await().pollInSameThread().atMost(WAIT).until(() -> {
            var handle = Pattern.compile("\"receiptHandle\":\"(\\w+)")
                    .matcher(node.require(LOGIN, "POST /queues/new-released/receive?waitSeconds=0"));
            if (handle.find()) {
                deliveries[0]++;
                node.require(LOGIN, "POST /queues/new-released/leases/" + handle.group(1) + "/release");
            }
            return isDeadLetter("failing over REST");
        });
        return deliveries[0];
    }

    private boolean isDeadLetter(String body) throws IOException, InterruptedException {
        return node.require(LOGIN, "GET /queues/DLQ/messages").contains(body);
    }

    private String sendToFullRemoteQueue() throws Exception {
        rollBackPreparedTransactions();
        command("tenant", "create", "table", "--shard=0");
        command("queue", "create", "far-small", "maxMessages=1", "--tenant=table");
        command("send", "far-small", "first", "--tenant=table");
        command("credential", "add", "new-near", "--tenant=table", "--role=quorummq-admin", "--secret-key=" + KEY);
        command("shard", "split", "--tenant=table", "--prefix=far", "--spread", "--yes");
        try (var jms = node.amqp().createContext("new-near", KEY)) {
            // A send passes unchecked while the new shard is slow to respond.
            var queue = jms.createQueue("table.far-small");
            return await().pollInSameThread()
                    .atMost(WAIT)
                    .until(() -> outcome(() -> jms.createProducer().send(queue, "second")), "rejected"::equals);
        }
    }

    /** Those of the recordings would prevent a split. */
    private void rollBackPreparedTransactions() throws Exception {
        try (var factory = new ActiveMQXAConnectionFactory("tcp://127.0.0.1:" + node.acceptorPort());
                var xa = factory.createXAContext(LOGIN.secretId(), LOGIN.secretKey())) {
            for (var prepared : xa.getXAResource().recover(XAResource.TMSTARTRSCAN)) {
                xa.getXAResource().rollback(prepared);
            }
        }
    }

    private boolean redeliveredFlag(Callable<?> crash) throws Exception {
        try (var jms = amqp(JMSContext.CLIENT_ACKNOWLEDGE)) {
            jms.createProducer().send(jms.createQueue("new-seen"), "x");
            Objects.requireNonNull(
                    jms.createConsumer(jms.createQueue("new-seen")).receive(WAIT.toMillis()));
            crash.call();
        }
        try (var jms = amqp(JMSContext.AUTO_ACKNOWLEDGE)) {
            return jms.createConsumer(jms.createQueue("new-seen"))
                    .receive(WAIT.toMillis())
                    .getJMSRedelivered();
        }
    }

    private JMSContext amqp(int mode) {
        return node.amqp().createContext(LOGIN.secretId(), LOGIN.secretKey(), mode);
    }

    private static String outcome(Runnable send) {
        try {
            send.run();
            return "confirmed";
        } catch (JMSRuntimeException e) {
            return "rejected";
        }
    }

    private int status(Credential user, String request) throws IOException, InterruptedException {
        return node.rest(user, request).statusCode();
    }

    private void command(String... words) {
        var result = InProcessCommand.run(home, words);
        if (result.exitCode() != 0) {
            throw new IllegalStateException(String.join(" ", words) + " failed: " + result.output());
        }
    }
}
