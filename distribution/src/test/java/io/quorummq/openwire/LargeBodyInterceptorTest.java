/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.Port;
import io.quorummq.queues.StompTestClient;
import io.quorummq.queues.TestNode;
import jakarta.jms.BytesMessage;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireInterceptor;
import org.apache.activemq.artemis.core.protocol.stomp.StompFrame;
import org.apache.activemq.artemis.core.protocol.stomp.StompFrameInterceptor;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.Message;
import org.apache.activemq.command.MessageDispatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the interceptors of {@code broker.xml} see the bodies that bypass Artemis' converters. */
@Tag("slow")
final class LargeBodyInterceptorTest {
    private static final int BYTES = 600_000;
    private static final Set<String> SEEN = ConcurrentHashMap.newKeySet();

    @Test
    void interceptorsSeeLargeBodies(@TempDir Path directory) throws Exception {
        var credential = TestNode.CREDENTIAL;
        try (var node = new TestNode(directory, LargeBodyInterceptorTest::withInterceptors);
                var stomp = new StompTestClient(node.port(Port.CORE));
                var connection = ClassicClient.at("tcp://127.0.0.1:" + node.port(Port.CORE))
                        .createConnection(credential.secretId(), credential.secretKey())) {
            stomp.connect(credential, "1.2", "host:localhost");
            connection.start();
            var session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var message = session.createBytesMessage();
            message.writeBytes(new byte[BYTES]);

            session.createProducer(session.createQueue("first")).send(message);
            var received = (BytesMessage)
                    session.createConsumer(session.createQueue("first")).receive(30_000);
            stomp.send("destination:/queue/second", "x".repeat(BYTES));
            stomp.confirm("SUBSCRIBE id:2 destination:/queue/second");

            assertThat(received.getBodyLength()).isEqualTo(BYTES);
            assertThat(stomp.bodies(1).get(0).length()).isEqualTo(BYTES);
            assertThat(SEEN).contains("in " + BYTES, "out " + BYTES, "SEND " + BYTES, "MESSAGE " + BYTES);
        }
    }

    private static String withInterceptors(String xml) {
        var both = "<class-name>%s</class-name><class-name>%s</class-name>"
                .formatted(OpenWireSpy.class.getName(), StompSpy.class.getName());
        return xml.replace("protocols=CORE,", "protocols=STOMP,OPENWIRE,CORE,")
                .replace(
                        "<acceptors>",
                        "<remoting-incoming-interceptors>" + both + "</remoting-incoming-interceptors>"
                                + "<remoting-outgoing-interceptors>" + both
                                + "</remoting-outgoing-interceptors><acceptors>");
    }

    /** Records the sizes of OpenWire bodies. */
    public static final class OpenWireSpy implements OpenWireInterceptor {
        @Override
        public boolean intercept(Command command, RemotingConnection connection) {
            var carried = command instanceof MessageDispatch dispatch ? dispatch.getMessage() : command;
            if (carried instanceof Message message && message.getContent() != null) {
                SEEN.add((command.isMessage() ? "in " : "out ")
                        + message.getContent().getLength());
            }
            return true;
        }
    }

    /** Records the sizes of STOMP bodies. */
    public static final class StompSpy implements StompFrameInterceptor {
        @Override
        public boolean intercept(StompFrame frame, RemotingConnection connection) {
            if (frame.getBody() != null) {
                SEEN.add(frame.getCommand() + " " + frame.getBody().length());
            }
            return true;
        }
    }
}
