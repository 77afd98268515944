/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.JMSException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.charset.StandardCharsets;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.jms.management.JMSManagementHelper;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the error codes from which a transaction manager learns the outcome of a branch. */
final class XaErrorCodesTest {
    @RegisterExtension
    static final SharedOpenWireNode NODE = new SharedOpenWireNode();

    private static XAConnection connect(String protocol) throws JMSException {
        var credential = SharedOpenWireNode.CREDENTIAL;
        return protocol.equals("core")
                ? NODE.xa()
                : ClassicClient.xaAt("tcp://127.0.0.1:" + NODE.port())
                        .createXAConnection(credential.secretId(), credential.secretKey());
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

    @ParameterizedTest
    @CsvSource({"core, commit", "core, rollback", "openwire, commit", "openwire, rollback"})
    void decisionOfAnOperatorIsReported(String protocol, String decision) throws Exception {
        try (var connection = connect(protocol);
                var operator = NODE.core()) {
            var session = connection.createXASession();
            var xid = endedBranch(session, "xa-heuristic-" + protocol + decision);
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
            assertFails(outcome, () -> session.getXAResource().commit(xid, false));
            session.getXAResource().forget(xid);
        }
    }
}
