/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.credential.Credential;
import io.quorummq.model.Client.RejectedException;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Uses STOMP 1.2 without the library of the other tests, which limits the length of headers. */
final class StompLink implements Link {
    private static final Map<String, String> HEADERS = Map.of(
            "correlation-id",
            "correlation-id",
            "subject",
            "type",
            "group-id",
            "JMSXGroupID",
            "content-type",
            "content-type");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

    private final Socket socket;
    private final DataInputStream in;
    private final Queue<Frame> early = new ArrayDeque<>();
    private boolean isSubscribed;
    private @Nullable Frame received;

    StompLink(InetSocketAddress endpoint, Credential login) throws IOException {
        socket = new Socket(endpoint.getAddress(), endpoint.getPort());
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        write(
                "CONNECT",
                Map.of(
                        "accept-version",
                        "1.2",
                        "client-id",
                        UUID.randomUUID(),
                        "login",
                        login.secretId(),
                        "passcode",
                        login.secretKey()));
        assertThat(read().command()).isEqualTo("CONNECTED");
    }

    @Override
    public void send(String queue, Specimen message) throws Exception {
        var content = message.content();
        var headers = content.properties();
        HEADERS.forEach((field, header) -> headers.compute(header, (name, none) -> content.text(field)));
        headers.putAll(Map.of("destination", queue, "receipt", "r", "persistent", message.isDurable()));
        headers.put("priority", content.parts().get("priority"));
        if (content.parts().get(Content.TTL) instanceof Integer millis) {
            headers.put("expires", System.currentTimeMillis() + millis);
        }
        if (message.delayMillis() > 0) {
            headers.put("AMQ_SCHEDULED_DELAY", message.delayMillis());
        }
        if (content.body() instanceof ByteBuffer bytes) {
            headers.put("content-length", bytes.limit());
            write("SEND", headers, bytes.array());
        } else {
            write("SEND", headers, content.text(Content.BODY).getBytes(UTF_8));
        }
        awaitReceipt();
    }

    @Override
    public Map<String, Object> shown() throws Exception {
        return new HashMap<>(received.headers());
    }

    @Override
    public void forward(String queue) throws Exception {
        var headers = new HashMap<String, Object>(received.headers());
        headers.putAll(Map.of(
                "destination",
                queue,
                "receipt",
                "r",
                "content-length",
                received.body().limit()));
        write("SEND", headers, received.body().array());
        awaitReceipt();
    }

    /** Sends a frame without a body, and waits for its receipt. */
    void confirm(String command, Map<String, Object> options) throws Exception {
        var headers = new HashMap<>(options);
        headers.put("receipt", "r");
        write(command, headers);
        awaitReceipt();
    }

    /** Subscribes to a destination that has no messages yet. */
    void subscribe(Map<String, Object> options) throws Exception {
        var headers = new HashMap<>(options);
        headers.putAll(Map.of("id", "1", "ack", "client-individual"));
        confirm("SUBSCRIBE", headers);
        isSubscribed = true;
    }

    private void awaitReceipt() throws IOException, RejectedException {
        var response = read();
        for (; response.command().equals("MESSAGE"); response = read()) {
            early.add(response);
        }
        if (!response.command().equals("RECEIPT")) {
            throw new RejectedException(response.headers().get("message"));
        }
    }

    @Override
    public List<Content> poll(String queue) throws IOException {
        if (!isSubscribed) {
            write("SUBSCRIBE", Map.of("id", "1", "destination", queue, "ack", "client-individual"));
            isSubscribed = true;
        }
        try {
            if (early.isEmpty()) {
                awaitFrame(POLL_MILLIS);
            }
        } catch (SocketTimeoutException none) {
            return List.of();
        }
        var frame = early.isEmpty() ? read() : early.remove();
        assertThat(frame.command()).as("%s", frame).isEqualTo("MESSAGE");
        write("ACK", Map.of("id", frame.headers().get("ack")));
        received = frame;
        var content = new Content().withBody(frame.body());
        frame.headers().forEach(content::putProperty);
        HEADERS.forEach((field, header) -> content.put(field, frame.headers().get(header)));
        return List.of(content);
    }

    private void write(String command, Map<String, Object> headers, byte... body) throws IOException {
        var head = new StringBuilder(command + "\n");
        headers.forEach((name, value) -> head.append(name + ":"
                + value.toString()
                        .replace("\\", "\\\\")
                        .replace(":", "\\c")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r") + "\n"));
        socket.getOutputStream().write(AmqpGrammar.join((head + "\n").getBytes(UTF_8), body, new byte[1]));
    }

    private void awaitFrame(int millis) throws IOException {
        socket.setSoTimeout(millis);
        do {
            in.mark(1);
        } while (in.readByte() == '\n');
        in.reset();
    }

    private Frame read() throws IOException {
        awaitFrame((int) PATIENCE.toMillis());
        var command = line();
        var headers = new HashMap<String, String>();
        for (var line = line(); !line.isEmpty(); line = line()) {
            var header = line.split(":", 2);
            headers.putIfAbsent(
                    header[0],
                    ESCAPE.matcher(header[1])
                            .replaceAll(escape -> "\\" + "\\:\n\r".charAt("\\cnr".indexOf(escape.group(1)))));
        }
        var counted = in.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0")));
        return new Frame(command, headers, ByteBuffer.wrap(AmqpGrammar.join(counted, readUntil(0))));
    }

    private String line() throws IOException {
        return new String(readUntil('\n'), UTF_8);
    }

    private byte[] readUntil(int end) throws IOException {
        var bytes = new ByteArrayOutputStream();
        for (var next = in.readByte(); next != end; next = in.readByte()) {
            bytes.write(next);
        }
        return bytes.toByteArray();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }

    private record Frame(String command, Map<String, String> headers, ByteBuffer body) {}
}
