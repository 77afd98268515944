/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.gateway.Gateway;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;

/** A STOMP client on a bare socket, for tests that control the first bytes of a connection. */
public final class GatewayClient implements AutoCloseable {
    public static final String CONNECT = "CONNECT\naccept-version:1.2\nhost:test\nlogin:%s\npasscode:%s\n\n\0"
            .formatted(TestEngine.CREDENTIAL.secretId(), TestEngine.CREDENTIAL.secretKey());

    private Socket socket;

    public GatewayClient(Gateway gateway, String acceptor) throws IOException {
        this(gateway.port(acceptor).orElseThrow());
    }

    public GatewayClient(int port) throws IOException {
        socket = new Socket(GatewayCluster.HOST, port);
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) GatewayCluster.PATIENCE.toMillis());
    }

    /** Continues with TLS, and requests the host name {@code broker.example}. */
    public GatewayClient startTls(SSLContext context) throws IOException {
        var tls = (SSLSocket)
                context.getSocketFactory().createSocket(socket, GatewayCluster.HOST, socket.getPort(), true);
        var parameters = tls.getSSLParameters();
        parameters.setServerNames(List.of(new SNIHostName("broker.example")));
        tls.setSSLParameters(parameters);
        socket = tls;
        return this;
    }

    public GatewayClient write(String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
        return this;
    }

    public GatewayClient login() throws IOException {
        write(CONNECT).requireConnected();
        return this;
    }

    public void requireConnected() throws IOException {
        assertThat(read()).startsWith("CONNECTED");
    }

    /** Reads up to the end of a frame or of the connection. */
    public String read() throws IOException {
        var text = new StringBuilder();
        try {
            for (int next; (next = socket.getInputStream().read()) > 0; ) {
                text.append((char) next);
            }
        } catch (SocketException | SSLException closed) {
            if (closed.getCause() instanceof SocketTimeoutException) {
                throw closed;
            }
        }
        return text.toString().strip();
    }

    /** Asserts that the connection ends without further data. */
    public void requireClosed() throws IOException {
        assertThat(read()).isEmpty();
    }

    public String address() {
        return GatewayCluster.HOST + ":" + socket.getLocalPort();
    }

    public Socket socket() {
        return socket;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
