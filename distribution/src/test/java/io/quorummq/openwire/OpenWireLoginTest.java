/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.openwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.quorummq.core.artemis.acceptor.ConfiguredLogins;
import io.quorummq.core.artemis.gateway.login.LoginScanner;
import io.quorummq.core.artemis.gateway.login.OpeningSettings;
import io.quorummq.core.artemis.gateway.login.PresentedLogin;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executors;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the gateway of a cluster with several shards finds the user of an OpenWire client. */
final class OpenWireLoginTest {
    @RegisterExtension
    static final SharedOpenWireNode NODE = new SharedOpenWireNode();

    private static final int TIMEOUT_MILLIS = 30_000;
    private static final byte[] FIRST_BYTES = {0, 0, 0, 14, 1, 'A', 'c', 't'};

    private final LoginScanner scanner = new LoginScanner(new OpeningSettings(
            new ConfiguredLogins(new TransportConfiguration()), () -> true, () -> "", InstantSource.system()));

    @Test
    void gatewayGreetsLikeTheEngine() throws IOException {
        var greeting = Unpooled.buffer();
        scanner.read(Unpooled.wrappedBuffer(FIRST_BYTES), greeting);

        try (var engine = new Socket(InetAddress.getLoopbackAddress(), NODE.port())) {
            engine.setSoTimeout(TIMEOUT_MILLIS);
            engine.getOutputStream().write(FIRST_BYTES);
            var in = new DataInputStream(engine.getInputStream());

            assertThat(in.readNBytes(in.readInt())).isEqualTo(ByteBufUtil.getBytes(greeting.skipBytes(Integer.BYTES)));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "bob,  wireFormat.tightEncodingEnabled=true",
        "bob,  wireFormat.tightEncodingEnabled=false",
        "böb,  wireFormat.version=1",
        "bob,  wireFormat.sizePrefixDisabled=true&jms.clientID=app",
        ",     wireFormat.tightEncodingEnabled=true"
    })
    void userIsFoundWhenTheBytesArriveOneByOne(String user, String options) throws IOException {
        var thread = Executors.newSingleThreadExecutor();
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            listener.setSoTimeout(TIMEOUT_MILLIS);
            var unused = thread.submit(() -> {
                try (var connection = ClassicClient.at("tcp://127.0.0.1:" + listener.getLocalPort() + "?" + options)
                        .createConnection(user, "key")) {
                    connection.start();
                }
                return null;
            });
            try (var client = listener.accept()) {
                assertThat(scan(client)).isEqualTo(new PresentedLogin(user == null ? "" : user, "key"));
            }
        } finally {
            thread.shutdownNow();
        }
    }

    private PresentedLogin scan(Socket client) throws IOException {
        client.setSoTimeout(TIMEOUT_MILLIS);
        var in = new DataInputStream(client.getInputStream());
        var found = Optional.<PresentedLogin>empty();
        while (found.isEmpty()) {
            var responses = Unpooled.buffer();
            found = scanner.read(Unpooled.buffer().writeByte(in.readByte()), responses);
            client.getOutputStream().write(ByteBufUtil.getBytes(responses));
        }
        return found.get();
    }
}
