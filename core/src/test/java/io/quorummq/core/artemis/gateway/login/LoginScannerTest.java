/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.quorummq.core.artemis.acceptor.ConfiguredLogins;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.CreateSessionMessage;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.Ping;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SubscribeClusterTopologyUpdatesMessageV2;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests openings that arrive in pieces or are malformed. Texts stand for bytes, at one character per byte. */
final class LoginScannerTest {
    private static final String SASL = "AMQP\3\1\0\0";
    private static final String PING = packet(new Ping(60_000));
    private static final String SUBSCRIBE = packet(new SubscribeClusterTopologyUpdatesMessageV2(false, 136));
    private static final String UPGRADE = "GET / HTTP/1.1\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
            + "Sec-WebSocket-Key: a2V5\r\nSec-WebSocket-Version: 13\r\n\r\n";

    private final LoginScanner scanner = newScanner();
    private final ByteBuf responses = Unpooled.buffer();

    static LoginScanner newScanner() {
        return new LoginScanner(new OpeningSettings(
                new ConfiguredLogins(new TransportConfiguration()),
                () -> true,
                () -> "node",
                InstantSource.fixed(Instant.EPOCH)));
    }

    /** Each opening ends with the last byte that is needed to find the user {@code bob}. */
    static Stream<String> openingsOfBob() {
        return Stream.of(
                "ARTEMIS" + PING + SUBSCRIBE + PING + session("bob"),
                post("ARTEMIS") + post(PING) + post(SUBSCRIBE) + "GET / HTTP/1.1\r\n\r\n" + post(session("bob")),
                SASL + saslInit("PLAIN", "\0bob\0key"),
                SASL + saslInit("PLAIN", "admin\0bob\0key"),
                SASL + saslInit("PLAIN", "bob\0key"),
                SASL + saslInit("SCRAM-SHA-256", "n,a=admin,n=bob,r=nonce"),
                "CONNECT\nhost:login:eve\nlogin:bob\n\n",
                "STOMP\r\nlogin:bob\r\n\r\n",
                "\20\22\0\4MQTT\4\202\0\0\0\1c\0\3bob",
                // MQTT 5 with a session expiry, and a will that has a delay
                "\20\44\0\4MQTT\5\206\0\0\5\21\0\0\0\1\0\1c\5\30\0\0\0\1\0\1t\0\1w\0\3bob",
                UPGRADE + masked("\20\22\0\4MQTT\4\202\0\0\0\1c\0\3bob"),
                UPGRADE + masked(SASL) + masked(saslInit("PLAIN", "\0bob\0key")),
                UPGRADE + masked("CONN") + masked("ECT\npadding:" + "x".repeat(200) + "\nlogin:bob\n\n"));
    }

    static Stream<String> openingsWithoutUser() {
        return Stream.of(
                "ARTEMIS" + PING + session(null),
                "ARTEMIS\0\0\0\0",
                "ARTEMIS\u00ff\u00ff\u00ff\u00ff",
                "ARTEMIS\0\1\0\0",
                "ARTEMIS\0\0\0\20\36" + "\0".repeat(8) + "\0\0\0\11\0\1\223",
                "ARTEMIS\0\0\0\1\36",
                "AMQP\0\1\0\0",
                SASL + saslInit("PLAIN", ""),
                SASL + saslInit("ANONYMOUS", "n,,n=bob,r=nonce"),
                SASL + "\0\0\0\10\2\1\0\0",
                SASL + "\0\0\40\10\2\1\0\0" + "\0".repeat(8192),
                "CONNECT\nhost:test\n\nlogin:bob\n\n",
                "CONNECT\n" + "x".repeat(LoginScanner.BYTES_MAX),
                "GET / HTTP/1.1\r\n\r\n",
                "POST / HTTP/1.1\r\nContent-Length: 2000000000\r\n\r\n",
                UPGRADE + "\u0082\u00ff\u007f\0\0\0\0\0\0\0mask",
                "\20\15\0\4MQTT\4\2\0\0\0\1c",
                "\20\6\0\4MQTT",
                "\26\3\1\2\0\1\0\1");
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("openingsOfBob")
    void resultIsTheSameWhenTheBytesArriveOneByOne(String opening) {
        var whole = newScanner();
        var expectedResponses = Unpooled.buffer();
        assertThat(whole.read(bytes(opening), expectedResponses).map(PresentedLogin::user))
                .contains("bob");

        for (var i = 0; i < opening.length() - 1; i++) {
            assertThat(read(opening.substring(i, i + 1))).isEmpty();
        }

        assertThat(read(opening.substring(opening.length() - 1))).contains("bob");
        assertThat(responses).isEqualTo(expectedResponses);
        assertThat(scanner.finish(handler -> {})).isEqualTo(whole.finish(handler -> {}));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("openingsWithoutUser")
    void anonymousOrMalformedOpeningReachesTheEngineUnchanged(String opening) {
        assertThat(read(opening)).contains("");

        var first =
                Stream.of(UPGRADE, SASL).filter(opening::startsWith).findFirst().orElse(opening);
        assertThat(text(scanner.finish(handler -> {}))).isEqualTo(first);
    }

    static Stream<String> openingsWithPassword() {
        return Stream.of(
                "ARTEMIS" + PING + session("bob"),
                SASL + saslInit("PLAIN", "admin\0bob\0key"),
                SASL + saslInit("PLAIN", "bob\0key"),
                SASL + saslInit("OAUTHBEARER", "n,a=bob,\1host=test\1auth=Bearer key\1\1"),
                SASL + saslInit("XOAUTH2", "user=bob\1auth=Bearer key\1\1"),
                "CONNECT\npasscode:key\nlogin:bob\n\n",
                "\20\27\0\4MQTT\4\302\0\0\0\1c\0\3bob\0\3key",
                UPGRADE + masked("STOMP\r\nlogin:bob\r\npasscode:key\r\n\r\n"));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("openingsWithPassword")
    void passwordOrTokenIsFound(String opening) {
        assertThat(scanner.read(bytes(opening), responses)).contains(new PresentedLogin("bob", "key"));
    }

    /** Proton would answer both together with a challenge that SASL EXTERNAL does not allow. */
    @Test
    void engineGetsTheSaslResponseOnlyAfterItHasOfferedItsMechanisms() {
        var init = saslInit("EXTERNAL", "");
        read(SASL + init);
        var channel = new EmbeddedChannel();

        assertThat(text(scanner.finish(channel.pipeline()::addLast))).isEqualTo(SASL);
        assertThat(channel.inboundMessages()).isEmpty();
        channel.writeOutbound(responses);

        assertThat(text(channel.readInbound())).isEqualTo(init);
    }

    @Test
    void damagedOpeningsCauseNoExceptionAndBoundedOutput() {
        var seed = System.nanoTime();
        var random = new Random(seed);
        openingsOfBob().forEach(opening -> {
            for (var i = 0; i < 500; i++) {
                var damaged = opening.getBytes(ISO_8859_1);
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
                var one = newScanner();
                one.read(Unpooled.wrappedBuffer(damaged), responses.clear());

                assertThat(one.finish(handler -> {}).readableBytes() + responses.readableBytes())
                        .as("seed %d", seed)
                        .isBetween(1, 1000);
            }
        });
    }

    @Test
    void pingsOfAnIdleCoreClientAreEchoedAndDoNotAccumulate() {
        read("ARTEMIS");
        for (var i = 0; i < 2000; i++) {
            assertThat(read(PING)).isEmpty();
        }

        assertThat(read(session("bob") + "more")).contains("bob");
        assertThat(text(responses)).isEqualTo(PING.repeat(2000));
        assertThat(text(scanner.finish(handler -> {}))).isEqualTo("ARTEMIS" + PING + session("bob") + "more");
    }

    @Test
    void repeatedFramesAreDroppedWhateverTheirLengthAndHoweverTheyAreSplit() {
        var login = masked(SASL + saslInit("PLAIN", "\0bob\0key"));
        read(UPGRADE + login);
        var channel = new EmbeddedChannel();
        assertThat(text(scanner.finish(channel.pipeline()::addLast))).isEqualTo(UPGRADE);
        channel.writeInbound(bytes("later"));
        assertThat(channel.inboundMessages()).isEmpty();

        var output = "HTTP/1.1 101 Other\r\n\r\n" + "\u0082\10" + SASL + "\u008a\0" + "\u0082\17\0\0\0\14mechanisnew";
        output.chars().forEach(next -> channel.writeOutbound(bytes(Character.toString(next))));

        var sent = Unpooled.buffer();
        channel.outboundMessages().forEach(message -> sent.writeBytes((ByteBuf) message));
        assertThat(text(sent)).isEqualTo("\u008a\0" + "\u0082\3new");
        assertThat(text(channel.readInbound())).isEqualTo(login + "later");
        assertThat(channel.pipeline().toMap()).isEmpty();
        assertThat(channel.config().isAutoRead()).isTrue();
    }

    private Optional<String> read(String text) {
        return scanner.read(bytes(text), responses).map(PresentedLogin::user);
    }

    private static String session(String user) {
        return packet(new CreateSessionMessage("name", 10, 136, user, "key", 100, false, true, true, false, -1, null));
    }

    private static String packet(Packet packet) {
        return text(packet.encode(null).byteBuf());
    }

    private static String post(String body) {
        return "POST / HTTP/1.1\r\ncontent-length: " + body.length() + "\r\n\r\n" + body;
    }

    private static String saslInit(String mechanism, String response) {
        var fields =
                "\2\u00a3" + (char) mechanism.length() + mechanism + "\u00a0" + (char) response.length() + response;
        var body = "\0SA\u00c0" + (char) fields.length() + fields;
        return "\0\0\0" + (char) (8 + body.length()) + "\2\1\0\0" + body;
    }

    private static String masked(String payload) {
        var length = payload.length();
        var frame = new StringBuilder("\u0082")
                .append(length < 126 ? Character.toString(0x80 | length) : "\u00fe\0" + (char) length)
                .append("mask");
        for (var i = 0; i < length; i++) {
            frame.append((char) (payload.charAt(i) ^ "mask".charAt(i % 4)));
        }
        return frame.toString();
    }

    private static ByteBuf bytes(String text) {
        return Unpooled.wrappedBuffer(text.getBytes(ISO_8859_1));
    }

    private static String text(ByteBuf bytes) {
        return bytes.toString(ISO_8859_1);
    }
}
