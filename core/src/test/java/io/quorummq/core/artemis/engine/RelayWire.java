/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.UUID;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Both sides of the relay port's handshake without TLS, for tests that take the place of a node. */
public final class RelayWire {
    public static final String NONCE = "0123456789abcdef";

    private RelayWire() {}

    /** Sends the greeting, and returns the proof that a caller with the given cluster id would send next. */
    public static String greet(Socket socket, UUID clusterId) throws Exception {
        return greet(socket, clusterId, socket.getPort());
    }

    /** Like {@link #greet(Socket, UUID)}, for a relay port behind a proxy. */
    public static String greet(Socket socket, UUID clusterId, int port) throws Exception {
        write(socket, "QMQR\1" + NONCE);
        var challenge = read(socket, 49);
        assertThat(challenge).startsWith("C");
        return proof(clusterId, NONCE + challenge.substring(1, 17) + "caller", port);
    }

    /** Reads a greeting and sends a challenge that is valid for the given cluster and port. */
    public static void challenge(Socket socket, UUID clusterId, int port) throws Exception {
        var greeting = read(socket, 21);
        write(socket, "C" + NONCE + proof(clusterId, greeting.substring(5) + NONCE + "listener", port));
    }

    private static String proof(UUID clusterId, String noncesAndRole, int port) throws GeneralSecurityException {
        var mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(clusterId.toString().getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
        var text = noncesAndRole + " " + GatewayCluster.HOST + ":" + port;
        return new String(mac.doFinal(text.getBytes(StandardCharsets.ISO_8859_1)), StandardCharsets.ISO_8859_1);
    }

    private static String read(Socket socket, int count) throws IOException {
        return new String(socket.getInputStream().readNBytes(count), StandardCharsets.ISO_8859_1);
    }

    private static void write(Socket socket, String bytes) throws IOException {
        socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }
}
