/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import jakarta.jms.TextMessage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.transaction.xa.XAResource;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the handling of OpenWire frames that arrive before the client has authenticated. */
final class OpenWireFramesTest {
    @RegisterExtension
    static final SharedOpenWireNode NODE = new SharedOpenWireNode();

    private static final byte[] MAGIC = "ActiveMQ".getBytes(ISO_8859_1);
    private static final int VERSION = 12;
    private static final byte WIRE_FORMAT_INFO = 1;
    private static final byte TRANSACTION_INFO = 7;
    private static final byte RECOVER = 5;
    private static final byte REMOVE_SUBSCRIPTION_INFO = 9;
    private static final byte CONNECTION_ERROR = 16;
    private static final byte EXCEPTION_RESPONSE = 31;
    private static final byte DATA_ARRAY_RESPONSE = 33;
    private static final int TIMEOUT_MILLIS = 20_000;

    private static final ConcurrentLinkedQueue<String> MADE = new ConcurrentLinkedQueue<>();

    /** A class that is not an exception and that the broker must therefore never load. */
    public static final class Foreign {
        static {
            MADE.add("loaded");
        }

        public Foreign(String text) {
            MADE.add(text);
        }
    }

    /** An exception that a client may report, for example as the reason for rejecting a message. */
    public static final class Failure extends Exception {
        private static final long serialVersionUID = 1L;

        public Failure(String text) {
            super(text);
            MADE.add(text);
        }
    }

    @Test
    void doesNotLoadOrInstantiateNonExceptionClass() throws IOException {
        report("io.quorummq.openwire.OpenWireFramesTest$Failure", "a failure");
        report("io.quorummq.openwire.OpenWireFramesTest$Foreign", "a foreigner");

        assertThat(MADE).containsExactly("a failure");
    }

    /** The client library sends this request only after logging in. */
    @Test
    void hidesPreparedTransactionsFromUnauthenticatedClient() throws Exception {
        var xid = new XidImpl(MAGIC, 1, MAGIC);
        try (var connection = NODE.xa();
                var session = connection.createXASession()) {
            var resource = session.getXAResource();
            resource.start(xid, XAResource.TMNOFLAGS);
            session.createProducer(session.createQueue("prepared")).send(session.createMessage());
            resource.end(xid, XAResource.TMSUCCESS);
            resource.prepare(xid);
            assertThat(resource.recover(XAResource.TMSTARTRSCAN)).hasSize(1);

            assertThatThrownBy(OpenWireFramesTest::preparedTransactions).isInstanceOf(EOFException.class);

            resource.rollback(xid);
        }
    }

    /** CVE-2026-67593. */
    @Test
    void unauthenticatedClientCannotRemoveASubscription() throws Exception {
        try (var connection = NODE.classic("jms.clientID=owner")) {
            var session = connection.createSession();
            var topic = session.createTopic("subscribed");
            session.createDurableSubscriber(topic, "kept").close();
            session.createProducer(topic).send(session.createTextMessage("waiting"));

            try (var socket = connected()) {
                send(socket, wireFormat());
                send(socket, frame(REMOVE_SUBSCRIPTION_INFO, out -> {
                    out.writeInt(1);
                    out.writeBoolean(true); // Response required.
                    out.writeBoolean(false); // No connection ID.
                    for (var text : List.of("kept", "owner")) {
                        out.writeBoolean(true);
                        out.writeUTF(text);
                    }
                }));
                socket.getInputStream().readAllBytes();
            }

            assertThat(session.createDurableSubscriber(topic, "kept").receive(TIMEOUT_MILLIS))
                    .isNotNull();
        }
    }

    @Test
    void largeFrameBeforeTheLoginClosesTheConnection() throws IOException {
        try (var socket = connected()) {
            var frame = frame(WIRE_FORMAT_INFO, out -> {
                out.write(MAGIC);
                out.write(new byte[2_000_000]);
            });

            assertThatThrownBy(() -> {
                        socket.getOutputStream().write(frame, 0, frame.length - 1);
                        socket.getInputStream().readAllBytes();
                        throw new EOFException();
                    })
                    .isInstanceOfAny(SocketException.class, EOFException.class);
        }
    }

    private static int preparedTransactions() throws IOException {
        try (var socket = connected()) {
            send(socket, wireFormat());
            send(socket, frame(TRANSACTION_INFO, out -> {
                out.writeInt(1);
                out.writeBoolean(true); // Response required.
                out.writeBoolean(false); // No connection ID.
                out.writeBoolean(false); // No transaction ID.
                out.writeByte(RECOVER);
            }));
            var in = new DataInputStream(socket.getInputStream());
            while (true) {
                var frame = new DataInputStream(new ByteArrayInputStream(in.readNBytes(in.readInt())));
                var type = frame.readByte();
                assertThat(type).isNotEqualTo(EXCEPTION_RESPONSE);
                if (type == DATA_ARRAY_RESPONSE) {
                    frame.skipNBytes(
                            // Skip the command ID, the response-required flag and the correlation ID.
                            Integer.BYTES + 1 + Integer.BYTES);
                    return frame.readBoolean() ? frame.readShort() : 0;
                }
            }
        }
    }

    /** Sends a connection error frame and returns once the node has read it. */
    private static void report(String className, String text) throws IOException {
        try (var socket = connected()) {
            send(socket, wireFormat());
            send(socket, frame(CONNECTION_ERROR, out -> {
                out.writeInt(1);
                out.writeBoolean(true); // Response required.
                out.writeBoolean(true);
                out.writeBoolean(true);
                out.writeUTF(className);
                out.writeBoolean(true);
                out.writeUTF(text);
                out.writeBoolean(false); // No connection ID.
            }));
            // The node closes the connection after decoding the frame, because it has not logged in.
            socket.getInputStream().readAllBytes();
        }
    }

    @Test
    void doesNotAllocateMemoryForFrameBeforeItArrives() throws Exception {
        var claimed = (int) (Runtime.getRuntime().maxMemory() * 2 / 3);
        var sockets = new ArrayList<Socket>();
        try (var connection = NODE.classic("")) {
            for (int i = 0; i < 3; i++) {
                var socket = connected();
                sockets.add(socket);
                var bytes = new ByteArrayOutputStream();
                var out = new DataOutputStream(bytes);
                out.writeInt(claimed);
                out.writeByte(WIRE_FORMAT_INFO);
                out.write(MAGIC);
                send(socket, bytes.toByteArray());
                // Wait for the node's first bytes, which show that it has read the start of the frame.
                assertThat(socket.getInputStream().readNBytes(MAGIC.length)).hasSize(MAGIC.length);
            }

            var session = connection.createSession();
            var queue = session.createQueue("beside-claims");
            var text = "x".repeat(1 << 20);
            for (var expected : List.of(text, text, text)) {
                session.createProducer(queue).send(session.createTextMessage(expected));
            }
            assertThat(((TextMessage) session.createConsumer(queue).receive(TIMEOUT_MILLIS)).getText())
                    .isEqualTo(text);
            for (var socket : sockets) {
                assertThat(isOpen(socket)).isTrue();
            }
        } finally {
            for (var socket : sockets) {
                socket.close();
            }
        }
    }

    private static boolean isOpen(Socket socket) throws IOException {
        socket.setSoTimeout(200);
        try {
            while (true) {
                if (socket.getInputStream().read() < 0) {
                    return false;
                }
            }
        } catch (SocketTimeoutException nothingMore) {
            return true;
        }
    }

    private static Socket connected() throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), NODE.port());
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    private static void send(Socket socket, byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    private static byte[] wireFormat() throws IOException {
        return frame(WIRE_FORMAT_INFO, out -> {
            out.write(MAGIC);
            out.writeInt(VERSION);
            out.writeBoolean(false); // No options.
        });
    }

    private static byte[] frame(byte type, FrameBodyWriter content) throws IOException {
        var body = new ByteArrayOutputStream();
        content.writeTo(new DataOutputStream(body));
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        out.writeInt(1 + body.size());
        out.writeByte(type);
        body.writeTo(out);
        return bytes.toByteArray();
    }

    @FunctionalInterface
    private interface FrameBodyWriter {
        void writeTo(DataOutputStream out) throws IOException;
    }
}
