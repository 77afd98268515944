/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.queues.SharedTenantNode.User;
import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.activemq.transport.stomp.StompConnection;
import org.apache.activemq.transport.stomp.StompFrame;
import org.apache.activemq.transport.stomp.StompWireFormat;

/** Exchanges messages over STOMP 1.2, with the frame codec of ActiveMQ Classic. */
final class StompMessageClient implements MessageClient, AutoCloseable {
    private static final Map<String, String> HEADERS = Map.of(
            "correlationId", "correlation-id",
            "msgType", "type",
            "groupId", "JMSXGroupID",
            "contentType", "content-type",
            "traceparent", "traceparent",
            "tracestate", "tracestate");

    private static final String NOT_OF_THE_APPLICATION = "JMS.*|_.*|NATIVE_MESSAGE_ID|destination.*|receipt"
            + "|content-length|subscription|ack|message-id|redelivered|persistent|timestamp|priority|expires|reply-to";

    private final StompConnection connection = new StompConnection();
    private final StompWireFormat codec = new StompWireFormat();
    private final User user;

    StompMessageClient(User user, int port) throws Exception {
        this.user = user;
        connection.open("127.0.0.1", port);
        write("CONNECT", Map.of("accept-version", "1.2", "login", user.id, "passcode", SharedTenantNode.KEY), null);
        read("CONNECTED");
        connection.setVersion("1.2");
        codec.setStompVersion("1.2");
    }

    @Override
    public void send(String queue, Map<String, Object> message) throws Exception {
        var headers = new HashMap<>(Map.of("destination", "/queue/" + user.address(queue), "receipt", "sent"));
        asSent(message).forEach((name, value) -> {
            if (name.startsWith(PROPERTY)) {
                headers.put(name.substring(PROPERTY.length()), (String) value);
            } else if (HEADERS.containsKey(name) || name.equals("priority")) {
                headers.put(HEADERS.getOrDefault(name, name), value.toString());
            }
        });
        if (message.get("replyTo") instanceof String name) {
            headers.put("reply-to", "/" + message.get("replyToType") + "/" + user.address(name));
        }
        if (message.get("ttlSeconds") instanceof Integer seconds) {
            headers.put("expires", Long.toString(System.currentTimeMillis() + 1000L * seconds));
        }
        if (message.get("msgBody") instanceof Bytes bytes) {
            headers.put("content-length", Integer.toString(bytes.array().length));
            write("SEND", headers, bytes.array());
        } else {
            write("SEND", headers, message.get("msgBody").toString().getBytes(UTF_8));
        }
        read("RECEIPT");
    }

    @Override
    public Map<String, Object> receive(String queue) throws Exception {
        write("SUBSCRIBE", Map.of("id", queue, "ack", "client", "destination", "/queue/" + user.address(queue)), null);
        var frame = read("MESSAGE");
        write("ACK", Map.of("id", frame.getHeaders().get("ack"), "receipt", "acknowledged"), null);
        read("RECEIPT");
        write("UNSUBSCRIBE", Map.of("id", queue, "receipt", "ended"), null);
        read("RECEIPT");
        var headers = new HashMap<>(frame.getHeaders());
        var fields = new TreeMap<String, Object>();
        fields.put("msgBody", Bytes.of(frame.getContent()));
        HEADERS.forEach((name, header) -> {
            if (headers.containsKey(header)) {
                fields.put(name, headers.remove(header));
            }
        });
        if (!headers.get("priority").equals("4")) {
            fields.put("priority", Integer.valueOf(headers.get("priority")));
        }
        if (!headers.get("expires").equals("0")) {
            fields.put("ttlSeconds", MessageClient.ttlSeconds(Long.parseLong(headers.get("expires"))));
        }
        if (headers.containsKey("reply-to")) {
            var parts = headers.get("reply-to").split("/", 3);
            assertThat(parts[2]).startsWith(user.address(""));
            fields.put("replyToType", parts[1]);
            fields.put("replyTo", parts[2].substring(user.address("").length()));
        }
        headers.keySet().removeIf(name -> name.matches(NOT_OF_THE_APPLICATION));
        headers.forEach((name, value) -> fields.put(PROPERTY + name, value));
        return fields;
    }

    /** A consumer gets every body as bytes. */
    @Override
    public Map<String, Object> asReceived(Map<String, Object> message) {
        var converted = asSent(message);
        if (message.get("msgBody") instanceof String text) {
            converted.put("msgBody", Bytes.of(text.getBytes(UTF_8)));
        }
        return converted;
    }

    /** All properties are strings. */
    @Override
    public Map<String, Object> asSent(Map<String, Object> message) {
        var converted = new TreeMap<>(message);
        converted.replaceAll((name, value) -> name.startsWith(PROPERTY) ? text(value) : value);
        return converted;
    }

    private static String text(Object value) {
        return value instanceof Bytes bytes ? Base64.getEncoder().encodeToString(bytes.array()) : value.toString();
    }

    private void write(String command, Map<String, String> headers, byte[] body) throws IOException {
        var encoded = codec.marshal(new StompFrame(command, new HashMap<>(headers), body));
        connection.getStompSocket().getOutputStream().write(encoded.data, encoded.offset, encoded.length);
    }

    private StompFrame read(String command) throws Exception {
        var frame = connection.receive(SharedTenantNode.PATIENCE);
        assertThat(frame.getAction()).as(frame.toString()).isEqualTo(command);
        return frame;
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
