/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.cli.InProcessCommand;
import io.quorummq.core.credential.Credential;
import jakarta.jms.JMSException;
import jakarta.jms.TextMessage;
import jakarta.jms.XAConnection;
import jakarta.jms.XAConnectionFactory;
import jakarta.jms.XASession;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.jms.management.JMSManagementHelper;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.apache.activemq.artemis.jms.client.ActiveMQXAConnectionFactory;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the error codes from which a transaction manager learns the outcome of a branch. */
final class XaErrorCodesTest {
    @RegisterExtension
    static final SharedOpenWireNode NODE = new SharedOpenWireNode();

    private static final Credential OWNER = new Credential("xa-owner", "keyOfTheTestUser");
    private static final Credential OTHER = new Credential("xa-other", "keyOfTheTestUser");

    private static XAConnection connect(String protocol) throws JMSException {
        return connect(protocol, SharedOpenWireNode.CREDENTIAL);
    }

    private static XAConnection connect(String protocol, Credential login) throws JMSException {
        var url = "tcp://127.0.0.1:" + NODE.port();
        XAConnectionFactory factory =
                protocol.equals("core") ? new ActiveMQXAConnectionFactory(url) : ClassicClient.xaAt(url);
        return factory.createXAConnection(login.secretId(), login.secretKey());
    }

    @BeforeAll
    static void addUsers() {
        for (var user : List.of(OWNER, OTHER)) {
            var added = InProcessCommand.run(
                    NODE.home(),
                    "credential",
                    "add",
                    user.secretId(),
                    "--secret-key=keyOfTheTestUser",
                    "--send=xa-heuristic.#");
            assertThat(added.exitCode()).as(added.output()).isZero();
        }
    }

    private static List<Xid> recover(XAResource resource) throws XAException {
        return Stream.of(resource.recover(XAResource.TMSTARTRSCAN))
                .<Xid>map(XidImpl::new)
                .toList();
    }

    private static Xid endedBranch(XASession session, String name) throws Exception {
        var xid = new XidImpl(new byte[] {1}, 1, name.getBytes(StandardCharsets.UTF_8));
        session.getXAResource().start(xid, XAResource.TMNOFLAGS);
        session.createProducer(session.createQueue(name)).send(session.createTextMessage(name));
        session.getXAResource().end(xid, XAResource.TMSUCCESS);
        return xid;
    }

    private static void assertFails(int code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        XAException.class,
                        e -> assertThat(e.errorCode).as("%s", e).isEqualTo(code));
    }

    @ParameterizedTest
    @ValueSource(strings = {"core", "openwire"})
    void wrongPhaseKeepsTheBranchAndACompletedBranchIsUnknown(String protocol) throws Exception {
        try (var connection = connect(protocol)) {
            var session = connection.createXASession();
            var resource = session.getXAResource();
            var xid = endedBranch(session, "xa-phases-" + protocol);

            assertFails(XAException.XAER_PROTO, () -> resource.commit(xid, false));
            resource.prepare(xid);
            assertFails(XAException.XAER_PROTO, () -> resource.commit(xid, true));
            resource.commit(xid, false);

            assertFails(XAException.XAER_NOTA, () -> resource.commit(xid, false));
            assertFails(XAException.XAER_NOTA, () -> resource.rollback(xid));
            assertFails(XAException.XAER_NOTA, () -> resource.prepare(xid));
        }
    }

    /** OpenWire has not started this branch, like one that a new leader has loaded. */
    @Test
    void recoveredBranchIsUnknownAfterItsCompletionOverOpenWire() throws Exception {
        try (var first = connect("core");
                var second = connect("openwire")) {
            var session = first.createXASession();
            var xid = endedBranch(session, "xa-recovered");
            session.getXAResource().prepare(xid);
            var recovery = second.createXASession().getXAResource();

            recovery.commit(xid, false);

            assertFails(XAException.XAER_NOTA, () -> recovery.rollback(xid));
            assertFails(XAException.XAER_NOTA, () -> recovery.commit(xid, false));
        }
    }

    /** To the first connection, the rollback looks like a timeout. */
    @Test
    void resumingOverOpenWireDoesNotReviveABranchThatWasRolledBack() throws Exception {
        try (var first = connect("openwire");
                var second = connect("core")) {
            var session = first.createXASession();
            var resource = session.getXAResource();
            var xid = endedBranch(session, "xa-revived");
            second.createXASession().getXAResource().rollback(xid);

            resource.start(xid, XAResource.TMRESUME);

            assertFails(XAException.XAER_NOTA, () -> resource.end(xid, XAResource.TMSUCCESS));
            assertFails(XAException.XAER_NOTA, () -> resource.commit(xid, true));
        }
    }

    /** The Classic client does not wait for the response to a start, so it continues after a duplicate ID. */
    @ParameterizedTest
    @ValueSource(strings = {"send", "receive"})
    void workOfAnotherTenantWithTheSameXidStaysOutOfTheBranch(String work) throws Exception {
        var name = "xa-" + work;
        for (var command : List.of(
                "tenant create @",
                "credential add @ --secret-key=keyOfTheTestUser --role=quorummq-full-access --tenant=@")) {
            var result =
                    InProcessCommand.run(NODE.home(), command.replace("@", name).split(" ", -1));
            assertThat(result.exitCode()).as(result.output()).isZero();
        }
        var factory = ClassicClient.xaAt(
                "tcp://127.0.0.1:" + NODE.port() + "?jms.watchTopicAdvisories=false&jms.xaAckMode=2");
        try (var owner = connect("openwire");
                var tenant = factory.createXAConnection(name, "keyOfTheTestUser")) {
            tenant.start();
            var own = owner.createXASession();
            var xid = endedBranch(own, name);
            var plain = tenant.createXASession();
            var queue = plain.createQueue(name + ".orders");
            plain.createProducer(queue).send(plain.createTextMessage("first"));

            try (var foreign = tenant.createXASession()) {
                var resource = foreign.getXAResource();
                resource.start(xid, XAResource.TMNOFLAGS);
                if (work.equals("send")) {
                    foreign.createProducer(queue).send(foreign.createTextMessage("uncommitted"));
                } else {
                    assertThat(foreign.createConsumer(queue).receive(30_000)).isNotNull();
                }
                assertFails(XAException.XAER_NOTA, () -> resource.end(xid, XAResource.TMSUCCESS));
            }
            own.getXAResource().commit(xid, true);
        }
        try (var tenant = factory.createXAConnection(name, "keyOfTheTestUser")) {
            tenant.start();
            var session = tenant.createXASession();
            var queue = session.createQueue(name + ".orders");
            session.createProducer(queue).send(session.createTextMessage("last"));
            var consumer = session.createConsumer(queue);
            assertThat(Stream.of(consumer.receive(30_000), consumer.receive(30_000)))
                    .doesNotContainNull()
                    .extracting(message -> ((TextMessage) message).getText())
                    .containsExactlyInAnyOrder("first", "last");
        }
    }

    @Test
    void suspendedBranchSurvivesARejectedRollback() throws Exception {
        try (var connection = connect("core")) {
            var resource = connection.createXASession().getXAResource();
            var xid = new XidImpl(new byte[] {2}, 1, new byte[] {2});
            resource.start(xid, XAResource.TMNOFLAGS);
            resource.end(xid, XAResource.TMSUSPEND);

            assertFails(XAException.XAER_PROTO, () -> resource.rollback(xid));

            resource.end(xid, XAResource.TMSUCCESS);
            resource.rollback(xid);
        }
    }

    @ParameterizedTest
    @CsvSource({"core, true", "core, false", "openwire, true", "openwire, false"})
    void branchWithARejectedSendIsReportedAsRolledBack(String protocol, boolean isOnePhase) throws Exception {
        var name = "xa-rejected-" + protocol + isOnePhase;
        try (var connection = connect(protocol);
                var cmq = NODE.cmq()) {
            cmq.createQueue(name, Map.of("maxMsgSize", "1024")).join();
            var session = connection.createXASession();
            var resource = session.getXAResource();
            var xid = endedBranch(session, name);
            resource.start(xid, XAResource.TMJOIN);
            session.createProducer(session.createQueue(name)).send(session.createTextMessage("x".repeat(5000)));
            resource.end(xid, XAResource.TMSUCCESS);

            assertFails(
                    XAException.XA_RBROLLBACK,
                    isOnePhase ? () -> resource.commit(xid, true) : () -> resource.prepare(xid));

            assertThat(cmq.queueAttributes(name).join().activeMessages()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"core, commit", "core, rollback", "openwire, commit", "openwire, rollback"})
    void decisionOfAnOperatorIsReportedToTheOwnerUntilItForgetsTheBranch(String protocol, String decision)
            throws Exception {
        try (var connection = connect(protocol, OWNER);
                var other = connect(protocol, OTHER);
                var operator = NODE.core()) {
            var session = connection.createXASession();
            var xid = endedBranch(session, "xa-heuristic." + protocol + decision);
            session.getXAResource().prepare(xid);
            var management = operator.createSession();
            var request = management.createMessage();
            JMSManagementHelper.putOperationInvocation(
                    request, "broker", decision + "PreparedTransaction", XidImpl.toBase64String(xid));
            request.setJMSReplyTo(management.createTemporaryQueue());
            management
                    .createProducer(management.createQueue("activemq.management"))
                    .send(request);
            assertThat(management
                            .createConsumer(request.getJMSReplyTo())
                            .receive(30_000)
                            .getBody(String.class))
                    .isEqualTo("[true]");

            var outcome = decision.equals("commit") ? XAException.XA_HEURCOM : XAException.XA_HEURRB;
            var foreign = other.createXASession().getXAResource();
            var own = session.getXAResource();
            assertThat(recover(own)).contains(xid);
            assertThat(recover(foreign)).isEmpty();
            assertFails(XAException.XAER_NOTA, () -> foreign.forget(xid));
            assertFails(outcome, () -> own.commit(xid, false));
            assertFails(outcome, () -> own.rollback(xid));

            own.forget(xid);
            assertThat(recover(own)).doesNotContain(xid);
            assertFails(XAException.XAER_NOTA, () -> own.commit(xid, false));
            assertFails(XAException.XAER_NOTA, () -> own.forget(xid));
        }
    }
}
