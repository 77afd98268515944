/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.tenant.TenantName;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory;

/** A tenant that stores every kind of state before a split, and checks afterward that all of it is still there. */
final class SplitTenant {
    private static final String LARGE = "x".repeat(200_000);

    private final ShardedCluster cluster;
    private final String name;
    private final Credential login;
    private ResponseRow leased = new ResponseRow(Map.of());
    private String halfId = "";

    /** Adds a credential to the tenant, which must exist. */
    SplitTenant(ShardedCluster cluster, String name) {
        this.cluster = cluster;
        this.name = name;
        login = new Credential("AKID" + name, "keyOfTheTestUser");
        cluster.command(
                "credential",
                "add",
                login.secretId(),
                "--secret-key=keyOfTheTestUser",
                "--tenant=" + name,
                "--role=quorummq-full-access");
        await("the credential on the first node")
                .atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> call("ListQueue"));
    }

    void fill() throws Exception {
        call("CreateQueue queueName=leases trace=1 visibilityTimeout=3600");
        call("SendMessage queueName=leases deduplicationId=once msgBody=" + name);
        leased = call("ReceiveMessage queueName=leases");

        call("CreateQueue queueName=delays");
        call("SendMessage queueName=delays delaySeconds=900 msgBody=" + name);

        call("CreateQueue queueName=history rewindSeconds=3600");
        call("SendMessage queueName=history msgBody=consumed-" + name);
        assertThat(drain("history")).hasSize(1);
        call("SendMessage queueName=history msgBody=paged-" + name);

        call("CreateQueue queueName=halves transaction=1 firstQueryInterval=3600");
        halfId = call("SendMessage queueName=halves transaction=1 msgBody=" + name)
                .text("msgId");

        call("CreateQueue queueName=copies");
        call("CreateTopic topicName=news");
        call("Subscribe topicName=news subscriptionName=all protocol=queue endpoint=copies");

        call("CreateQueue queueName=large maxMsgSize=1048576");
        call("CreateQueue queueName=xa");
        call("SendMessage queueName=xa msgBody=taken");
        try (var connection = xa(cluster, login)) {
            var plain = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            plain.createProducer(plain.createQueue(address("large"))).send(plain.createTextMessage(LARGE));
            var session = connection.createXASession();
            session.getXAResource().start(xid(name), XAResource.TMNOFLAGS);
            assertThat(session.createConsumer(session.createQueue(address("xa")))
                            .receive(PATIENCE.toMillis()))
                    .isNotNull();
            for (var queue : List.of("xa", "history")) {
                session.createProducer(session.createQueue(address(queue)))
                        .send(session.createTextMessage("prepared-" + name));
            }
            session.getXAResource().end(xid(name), XAResource.TMSUCCESS);
            session.getXAResource().prepare(xid(name));
        }
    }

    /** Checks and consumes everything except the delayed message. */
    void verify() throws Exception {
        commitPrepared();
        verifyAfterCommit();
    }

    void commitPrepared() throws Exception {
        try (var connection = xa(cluster, login)) {
            var branches = connection.createXASession().getXAResource();
            assertThat(branches.recover(XAResource.TMSTARTRSCAN)).contains(xid(name));
            assertThat(attributes("xa").number("activeMsgNum")).isZero();
            branches.commit(xid(name), false);
        }
    }

    void verifyAfterCommit() throws Exception {
        call("SendMessage queueName=leases deduplicationId=once msgBody=repeated");
        assertThat(attributes("leases").number("activeMsgNum")).isZero();
        assertThat(call("QueryMessageTrace queueName=leases msgId=" + leased.text("msgId"))
                        .rows("eventList"))
                .hasSizeGreaterThan(1);
        call("DeleteMessage queueName=leases receiptHandle=" + leased.text("receiptHandle"));

        try (var connection = xa(cluster, login)) {
            var plain = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            assertThat(plain.createConsumer(plain.createQueue(address("large")))
                            .receive(PATIENCE.toMillis())
                            .getBody(String.class))
                    .isEqualTo(LARGE);
        }
        assertThat(drain("xa")).containsExactly("prepared-" + name);

        assertThat(drain("history")).containsExactly("paged-" + name, "prepared-" + name);
        call("RewindQueue queueName=history startConsumeTime="
                + (InstantSource.system().instant().getEpochSecond() - 600));
        assertThat(drain("history")).containsExactly("consumed-" + name, "paged-" + name, "prepared-" + name);

        call("ConfirmTransaction queueName=halves state=commit msgId=" + halfId);
        assertThat(call("ReceiveMessage queueName=halves pollingWaitSeconds=10").text("msgId"))
                .isEqualTo(halfId);

        call("PublishMessage topicName=news msgBody=" + name);
        assertThat(drain("copies")).containsExactly(name);
        assertThat(attributes("DLQ").number("activeMsgNum")).isZero();
        await().atMost(PATIENCE).until(() -> attributes("delays").number("delayMsgNum") == 1);
    }

    private String address(String queue) {
        return new TenantName(name).addressOf(queue);
    }

    private ResponseRow attributes(String queue) {
        return call("GetQueueAttributes queueName=" + queue);
    }

    /** Receives and deletes all messages of a queue, which must have at least one. */
    List<String> drain(String queue) {
        var bodies = new ArrayList<String>();
        try (var cmq = client()) {
            var batch =
                    cmq.batchReceiveMessage(queue, 16, Duration.ofSeconds(10)).join();
            while (!batch.isEmpty()) {
                batch.forEach(message -> bodies.add(message.body()));
                assertThat(cmq.batchDeleteMessage(
                                        queue,
                                        batch.stream()
                                                .map(message -> message.receiptHandle())
                                                .toList())
                                .join())
                        .isEmpty();
                var left = attributes(queue).number("activeMsgNum");
                batch = cmq.batchReceiveMessage(queue, 16, Duration.ofSeconds(left > 0 ? 10 : 0))
                        .join();
            }
        }
        return bodies;
    }

    /** Calls an action, which is followed by its parameters as {@code name=value}. */
    ResponseRow call(String words) {
        var all = List.of(words.split(" "));
        try (var cmq = client()) {
            return cmq.callAndWait(
                    all.get(0),
                    all.stream()
                            .skip(1)
                            .map(word -> word.split("=", 2))
                            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
        }
    }

    private CmqClient client() {
        var endpoint =
                cluster.node(cluster.runningNodes().get(0)).cmqEndpoints().get(0);
        return CmqClient.blocking(endpoint, login, InstantSource.system(), new SecureRandom());
    }

    static XAConnection xa(ShardedCluster cluster, Credential login) throws JMSException {
        var url = "tcp://127.0.0.1:" + cluster.port(cluster.runningNodes().get(0), Port.CORE);
        var connection = new ActiveMQXAConnectionFactory(url).createXAConnection(login.secretId(), login.secretKey());
        connection.start();
        return connection;
    }

    static Xid xid(String name) {
        return new XidImpl(new byte[] {1}, 1, name.getBytes(UTF_8));
    }
}
