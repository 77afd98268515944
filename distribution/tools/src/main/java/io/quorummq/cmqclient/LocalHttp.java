/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorummq.core.socket.SocketOwners;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Sends a request with the key of an instance directory to a port of this machine, provided that a
 * {@linkplain SocketOwners trusted user} listens there. The JDK's clients connect and reconnect without allowing that
 * check. With HTTP/1.0, a response is simply everything up to the end of the connection.
 */
public final class LocalHttp {
    private static final int CONNECT_MILLIS_MAX = 10_000;
    private static final int HEAD_BYTES_MAX = 16 << 10;
    private static final int RESPONSE_BYTES_MAX = 17 << 20;
    private static final Pattern HEAD = Pattern.compile("(?s)HTTP/1\\.[01] (\\d{3}).*?\r\n\r\n");

    private LocalHttp() {}

    /** The status and the body of a response. */
    @SuppressWarnings("ArrayRecordComponent") // Responses are never compared.
    public record Response(int status, byte[] body) {}

    /** Returns whether requests with this login to this endpoint must be sent with this class. */
    public static boolean isRequired(ClientLogin login, URI endpoint) throws IOException {
        return login.isFromInstance()
                && "http".equals(endpoint.getScheme())
                && SocketOwners.isLocal(addressOf(endpoint));
    }

    /** Blocks until the response is complete. Nothing was sent if it throws a {@link java.net.ConnectException}. */
    public static Response send(String method, URI url, Map<String, String> headers, byte[] body, Duration timeout)
            throws IOException {
        var head = new StringBuilder(method + " " + url.getRawPath());
        head.append(url.getRawQuery() == null ? "" : "?" + url.getRawQuery()).append(" HTTP/1.0\r\n");
        head.append("Host: " + CmqClientEndpoint.hostHeader(url) + "\r\nContent-Length: " + body.length + "\r\n");
        headers.forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        var address = addressOf(url);
        var listener = SocketOwners.requireTrustedListener(address);
        try (var socket = new Socket(Proxy.NO_PROXY)) {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout((int) timeout.toMillis());
            socket.connect(address, CONNECT_MILLIS_MAX);
            listener.requireUnchanged();
            socket.getOutputStream().write((head + "\r\n").getBytes(ISO_8859_1));
            socket.getOutputStream().write(body);
            return parse(socket.getInputStream().readNBytes(RESPONSE_BYTES_MAX));
        }
    }

    private static Response parse(byte[] response) throws IOException {
        var head = HEAD.matcher(new String(response, 0, Math.min(response.length, HEAD_BYTES_MAX), ISO_8859_1));
        if (!head.lookingAt()) {
            throw new IOException("the connection ended without an HTTP response");
        }
        return new Response(Integer.parseInt(head.group(1)), Arrays.copyOfRange(response, head.end(), response.length));
    }

    private static InetSocketAddress addressOf(URI url) {
        return new InetSocketAddress(url.getHost(), url.getPort() == -1 ? 80 : url.getPort());
    }
}
