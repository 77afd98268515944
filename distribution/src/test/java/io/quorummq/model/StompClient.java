/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.credential.Credential;
import io.quorummq.model.Client.RejectedException;
import io.quorummq.replication.state.ReplicatedState.Outcome;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.activemq.transport.stomp.StompFrame;
import org.apache.activemq.transport.stomp.StompWireFormat;

/** Uses STOMP 1.2. */
record StompClient(InetSocketAddress endpoint, Credential login) implements Client {
    private static final int FRAME_BYTES_MAX = 32 << 20;

    @Override
    public void send(Destination to, Outgoing message) throws Exception {
        try (var connection = new Link()) {
            connection.request(frame(to, message, Map.of()));
        }
    }

    @Override
    public void sendInTransaction(Destination to, List<Outgoing> messages, Outgoing decoy) throws Exception {
        var transaction = Map.of("transaction", "t");
        try (var connection = new Link()) {
            connection.request(frame("BEGIN", transaction, ""));
            connection.request(frame(to, decoy, transaction));
            connection.request(frame("ABORT", transaction, ""));
            connection.request(frame("BEGIN", transaction, ""));
            for (var message : messages) {
                connection.request(frame(to, message, transaction));
            }
            connection.request(frame("COMMIT", transaction, ""));
        }
    }

    @Override
    public List<Received> receive(Destination from, int count, Outcome outcome, Duration wait) throws Exception {
        var received = new ArrayList<Received>();
        try (var connection = new Link()) {
            var subscription = Map.of("id", "1", "destination", "/queue/" + from.address(), "ack", "client-individual");
            connection.request(frame("SUBSCRIBE", subscription, ""));
            while (received.size() < count) {
                var message = connection.messages.isEmpty() ? connection.read(wait) : connection.messages.remove();
                received.add(Received.of(message.getBody(), message.getHeaders()::get));
                var id = Map.of("id", message.getHeaders().get("ack"));
                connection.request(frame(outcome == Outcome.ACKNOWLEDGE ? "ACK" : "NACK", id, ""));
            }
            connection.request(frame("DISCONNECT", Map.of(), ""));
        } catch (SocketTimeoutException missing) {
            return received;
        }
        return received;
    }

    private static String frame(Destination to, Outgoing message, Map<String, String> more) {
        var headers = new HashMap<>(message.properties());
        headers.putAll(more);
        headers.put("destination", (to.isTopic() ? "/topic/" : "/queue/") + to.address());
        headers.put("persistent", Boolean.toString(message.isPersistent()));
        message.group().ifPresent(group -> headers.put("JMSXGroupID", group));
        message.duplicateId().ifPresent(id -> headers.put("_AMQ_DUPL_ID", id));
        if (!message.delay().isZero()) {
            headers.put("AMQ_SCHEDULED_DELAY", Long.toString(message.delay().toMillis()));
        }
        if (!message.timeToLive().isZero()) {
            headers.put(
                    "expires",
                    Long.toString(Instant.now().plus(message.timeToLive()).toEpochMilli()));
        }
        if (message.isBinary()) {
            headers.put("content-length", Integer.toString(message.bytes()));
        }
        return frame("SEND", headers, message.body());
    }

    private static String frame(String command, Map<String, String> headers, String body) {
        var text = new StringBuilder(command).append("\nreceipt:r\n");
        headers.forEach((name, value) ->
                text.append(name).append(':').append(value.replace(":", "\\c")).append('\n'));
        return text.append('\n').append(body).append('\0').toString();
    }

    /** One connection. The library's own reads one byte at a time from the socket. */
    private final class Link implements AutoCloseable {
        private final Socket socket = new Socket(endpoint.getAddress(), endpoint.getPort());
        private final DataInputStream in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        private final StompWireFormat format = new StompWireFormat();
        private final Deque<StompFrame> messages = new ArrayDeque<>();

        Link() throws IOException {
            format.setStompVersion("1.2");
            format.setServerMode(false);
            format.setMaxDataLength(FRAME_BYTES_MAX);
            write("CONNECT\naccept-version:1.2\nlogin:" + login.secretId() + "\npasscode:" + login.secretKey()
                    + "\n\n\0");
            assertThat(read(PATIENCE).getAction()).isEqualTo("CONNECTED");
        }

        void request(String frame) throws IOException, RejectedException {
            write(frame);
            var response = read(PATIENCE);
            for (; response.getAction().equals("MESSAGE"); response = read(PATIENCE)) {
                messages.add(response);
            }
            if (!response.getAction().equals("RECEIPT")) {
                throw new RejectedException(response.toString());
            }
        }

        private void write(String frame) throws IOException {
            socket.getOutputStream().write(frame.getBytes(UTF_8));
        }

        StompFrame read(Duration wait) throws IOException {
            socket.setSoTimeout((int) wait.toMillis());
            return (StompFrame) format.unmarshal(in);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }
}
