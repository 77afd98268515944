/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.credential.Credential;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.apache.activemq.transport.stomp.StompConnection;
import org.apache.activemq.transport.stomp.StompFrame;

/**
 * Wraps the STOMP client of ActiveMQ Classic. Frames are written as one line, with the command and the headers
 * separated by spaces.
 */
public final class StompTestClient implements AutoCloseable {
    private final StompConnection connection = new StompConnection();
    private final Deque<StompFrame> messages = new ArrayDeque<>();

    public StompTestClient(int port) throws IOException {
        connection.open("127.0.0.1", port);
    }

    /** Sends a CONNECT frame and returns the broker's response. */
    StompFrame connect(String user, String version, String headers) throws Exception {
        return connect(new Credential(user, SharedTenantNode.KEY), version, headers);
    }

    /** Returns the broker's response. */
    public StompFrame connect(Credential credential, String version, String headers) throws Exception {
        write("CONNECT accept-version:" + version + " login:" + credential.secretId() + " passcode:"
                + credential.secretKey() + " " + headers);
        connection.setVersion(version);
        return next();
    }

    public void write(String line) throws Exception {
        connection.sendFrame(frame(line, ""));
    }

    /** Sends the frames in one write. */
    void writeRaw(String... frames) throws Exception {
        connection.sendFrame(String.join("", frames));
    }

    static String frame(String line, String body) {
        return line.strip().replace(' ', '\n') + "\n\n" + body + "\0";
    }

    /** Sends a frame and returns its RECEIPT or ERROR frame. */
    public StompFrame request(String line, String body) throws Exception {
        writeRaw(frame(line + " receipt:r", body));
        return response();
    }

    /** Sends a frame and waits for its receipt. */
    public void confirm(String line) throws Exception {
        assertReceipt(request(line, ""));
    }

    public void send(String headers, String... bodies) throws Exception {
        for (var body : bodies) {
            assertReceipt(request("SEND " + headers, body));
        }
    }

    private static void assertReceipt(StompFrame response) {
        assertThat(response.getAction()).as(response.toString()).isEqualTo("RECEIPT");
    }

    /** Returns the next frame that is not a MESSAGE frame. */
    StompFrame response() throws Exception {
        var frame = next();
        for (; frame.getAction().equals("MESSAGE"); frame = next()) {
            messages.add(frame);
        }
        return frame;
    }

    public StompFrame receive() throws Exception {
        var message = messages.isEmpty() ? next() : messages.remove();
        assertThat(message.getAction()).as(message.toString()).isEqualTo("MESSAGE");
        return message;
    }

    public List<StompFrame> receive(int count) throws Exception {
        var received = new ArrayList<StompFrame>();
        while (received.size() < count) {
            received.add(receive());
        }
        return received;
    }

    public List<String> bodies(int count) throws Exception {
        return receive(count).stream().map(StompFrame::getBody).toList();
    }

    /** Returns the headers with which an ACK or NACK frame identifies this message. */
    public static String ackHeaders(StompFrame message) {
        var headers = message.getHeaders();
        return headers.containsKey("ack")
                ? " id:" + headers.get("ack")
                : " message-id:" + headers.get("message-id") + " subscription:" + headers.get("subscription");
    }

    private StompFrame next() throws Exception {
        return connection.receive(SharedTenantNode.PATIENCE);
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
