/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static io.quorummq.queues.SharedTenantNode.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.core.credential.SignatureMethod;
import io.quorummq.queues.SharedTenantNode.Jms;
import io.quorummq.queues.SharedTenantNode.User;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a half message is not delivered before its producer commits it, and is delivered once afterwards. */
@Tag("slow")
final class HalfMessagesTest extends SharedNodeTestBase {
    private User withQueue(String attributes) {
        var user = shared.tenant("");
        user.call("CreateQueue queueName=q transaction=1 " + attributes);
        return user;
    }

    private static String prepare(User user, String body) {
        return user.call("SendMessage queueName=q transaction=1 msgBody=" + body)
                .text("msgId");
    }

    private static String confirm(User user, String id, String state) {
        return user.outcome("ConfirmTransaction queueName=q msgId=" + id + " state=" + state);
    }

    private static long count(User user, String of) {
        return user.call("GetQueueAttributes queueName=q").number(of);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rewindSeconds=0", "rewindSeconds=600"})
    void decisionsApplyOnceAndSurviveFailover(String pagesOrNot) {
        var user = withQueue("maxMsgSize=1048576 " + pagesOrNot);
        var large = "x".repeat(900_000);
        var kept = prepare(user, large);
        var dropped = prepare(user, "dropped");
        shared.node.restartAfter(Duration.ZERO);
        assertThat(user.outcome("ReceiveMessage queueName=q")).isEqualTo("7000/10200");
        assertThat(count(user, "halfMsgNum")).isEqualTo(2);
        assertThat(confirm(withQueue(""), kept, "rollback")).isEqualTo("4490/10770");
        var racing = Stream.generate(() -> CompletableFuture.supplyAsync(() -> confirm(user, kept, "commit")))
                .limit(4)
                .toList();
        assertThat(racing).map(CompletableFuture::join).containsOnlyOnce("ok").containsOnly("ok", "4490/10770");
        assertThat(confirm(user, dropped, "rollback")).isEqualTo("ok");
        shared.node.restartAfter(Duration.ZERO);
        assertThat(List.of(kept, dropped))
                .map(id -> confirm(user, id, "commit"))
                .containsOnly("4490/10770");
        assertThat(user.call("BatchReceiveMessage queueName=q numOfMsg=16 pollingWaitSeconds=20")
                        .rows("msgInfoList"))
                .singleElement()
                .matches(got ->
                        got.text("msgId").equals(kept) && got.text("msgBody").equals(large));
    }

    @Test
    void onlyProducerIsQueriedUpToMaxQueryCount() {
        var user = withQueue("firstQueryInterval=600 maxQueryCount=2");
        var id = prepare(user, "x");
        var ask = "ReceiveTransactionQuery queueName=q";
        var colleague = shared.user(user.tenant, "");
        for (var count : List.of(1, 2)) {
            assertThat(user.outcome(ask)).isEqualTo("7000/10200");
            shared.node.restartAfter(Duration.ofMinutes(11));
            assertThat(colleague.outcome(ask)).isEqualTo("7000/10200");
            assertThat(user.call(ask).rows("queryList"))
                    .singleElement()
                    .matches(query -> query.text("msgId").equals(id) && query.number("queryCount") == count);
        }
        shared.node.restartAfter(Duration.ofMinutes(11));
        await().until(() -> count(user, "halfMsgNum") == 0);
        assertThat(count(user, "activeMsgNum")).isZero();
    }

    @Test
    void commitWithoutCapacityKeepsMessageAndItsDelay() {
        var user = withQueue("");
        var id = prepare(user, "x delaySeconds=3000");
        shared.command("tenant set " + user.tenant + " maxDelayed=0");
        assertThat(confirm(user, id, "commit")).isEqualTo("6040/10750");
        shared.command("tenant set " + user.tenant + " maxDelayed=none");
        assertThat(confirm(user, id, "commit")).isEqualTo("ok");
        assertThat(count(user, "delayMsgNum")).isEqualTo(1);
    }

    @Test
    void producerWhoseCommitsLackCapacityIsNotTreatedAsUnresponsive() {
        var user = withQueue("firstQueryInterval=600 maxQueryCount=1");
        var id = prepare(user, "x delaySeconds=3000");
        shared.command("tenant set " + user.tenant + " maxDelayed=0");

        for (var round = 0; round < 2; round++) {
            shared.node.restartAfter(Duration.ofMinutes(11));
            assertThat(user.list("ReceiveTransactionQuery queueName=q", "queryList", "msgId"))
                    .containsExactly(id);
            assertThat(confirm(user, id, "commit")).isEqualTo("6040/10750");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "none"})
    void transactionsCannotBeDisabledWhileMessageIsUndecided(String off) {
        var user = withQueue("");
        var id = prepare(user, "x");
        var change = "SetQueueAttributes queueName=q transaction=" + off;

        assertThat(user.outcome(change)).isEqualTo("4000/10110");

        assertThat(confirm(user, id, "commit")).isEqualTo("ok");
        assertThat(user.outcome(change)).isEqualTo("ok");
    }

    @Test
    void tcpProducerThatOnlyConfirmsIsQueriedOnItsNewConnection() throws IOException {
        var user = withQueue("firstQueryInterval=1");
        prepare(user, "x");
        var signature = Base64.getEncoder()
                .encodeToString(SignatureMethod.HMAC_SHA1.mac(SharedTenantNode.KEY.getBytes(ISO_8859_1), user.id));
        var login = "\10\1\20\374\7" + field("\272\14", field("\12", user.id) + field("\22", signature));
        var confirmOfAnother = "\10\2\20\221\10" + field("\352\15", field("\12", "q") + field("\22", "\10\1\20\1"));

        try (var socket = new Socket("127.0.0.1", shared.node.port(Port.CMQ))) {
            socket.setSoTimeout((int) PATIENCE);
            var in = new DataInputStream(socket.getInputStream());
            for (var frame : List.of(login, confirmOfAnother)) {
                socket.getOutputStream()
                        .write(("\0\0" + (char) (6 + frame.length()) + "\0\0\0" + frame).getBytes(ISO_8859_1));
            }
            var heard = new ArrayList<String>();
            while (heard.size() < 3) {
                in.readShort();
                heard.add(new String(in.readNBytes(Integer.reverseBytes(in.readInt()) - 6), ISO_8859_1));
            }

            assertThat(heard).as("TRANSACTION_QUERY").anyMatch(frame -> frame.startsWith("\10\0\20\222\10"));
        }
    }

    private static String field(String key, String value) {
        return key + (char) value.length() + value;
    }

    @Test
    void decisionsAreNotRateLimited() {
        var user = withQueue("");
        var ids = Stream.generate(() -> prepare(user, "x")).limit(10).toList();
        shared.command("tenant set " + user.tenant + " maxQps=1");

        assertThat(ids).map(id -> confirm(user, id, "commit")).containsOnly("ok");
    }

    @Test
    void halfMessagesAreDeletedWithQueueAndRejectedByOtherQueues() {
        var user = withQueue("");
        var id = prepare(user, "x");
        user.call("DeleteQueue queueName=q");
        user.call("CreateQueue queueName=q");
        assertThat(confirm(user, id, "commit")).isEqualTo("4490/10770");
        assertThat(user.outcome("SendMessage queueName=q transaction=1 msgBody=x"))
                .isEqualTo("4490/10790");
    }

    @ParameterizedTest
    @EnumSource
    void jmsProducerIsQueriedOnItsReplyQueue(Jms client) throws Exception {
        var user = withQueue("firstQueryInterval=1");
        var before = user.session(client);
        for (var id : List.of("kept", "kept", "dropped")) {
            step(user, before, "prepare", id);
        }
        step(user, before, "rollback", "dropped");
        assertThat(List.of(count(user, "halfMsgNum"), count(user, "activeMsgNum")))
                .containsExactly(1L, 0L);
        shared.closeClients();
        shared.node.restartAfter(Duration.ZERO);
        var session = user.session(client);
        var query = session.createConsumer(session.createQueue(user.address("asked")))
                .receive(PATIENCE);
        assertThat(query.getStringProperty("CMQ_QUEUE")).isEqualTo(user.address("q"));
        step(user, session, "commit", query.getStringProperty("CMQ_TRANSACTION_ID"));
        var got = (TextMessage)
                session.createConsumer(session.createQueue(user.address("q"))).receive(PATIENCE);
        assertThat(got.getText()).isEqualTo("prepare kept");
        assertThat(got.propertyExists("CMQ_TRANSACTION")).isFalse();
        assertThatThrownBy(() -> step(user, session, "commit", "dropped")).hasMessageContaining("10770");
    }

    private static void step(User user, Session session, String step, String id) throws JMSException {
        var message = session.createTextMessage(step + " " + id);
        message.setStringProperty("CMQ_TRANSACTION", step);
        message.setStringProperty("CMQ_TRANSACTION_ID", id);
        message.setJMSReplyTo(session.createQueue(user.address("asked")));
        session.createProducer(session.createQueue(user.address("q"))).send(message);
    }
}
