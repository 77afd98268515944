/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.tls;

import static io.quorummq.tls.TestAuthority.PASSWORD;
import static io.quorummq.tls.TestAuthority.inDays;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.quorummq.WarningCapture;
import io.quorummq.core.artemis.tls.AcceptorTls;
import io.quorummq.node.monitoring.TlsMonitor;
import io.quorummq.tls.TestAuthority.Identity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.apache.activemq.artemis.core.config.ConfigurationUtils;
import org.apache.activemq.artemis.utils.PasswordMaskingUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which certificate real TLS clients get while the files of an acceptor are replaced. */
@Isolated("captures the log")
final class AcceptorTlsTest {
    private static final String PKCS12 = "keyStorePath=DIR/s.p12;keyStorePassword=" + PASSWORD;
    private static final String PEM = "keyStoreType=PEM;keyStorePath=DIR/s.pem";

    private final TestAuthority authority = new TestAuthority("authority");
    private final Identity first = authority.issue();
    private final Identity second = authority.issue();
    private final NioEventLoopGroup threads = new NioEventLoopGroup(1);
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final WarningCapture log = new WarningCapture("io.quorummq.node.monitoring");
    private Instant now = Instant.now();
    private final TlsMonitor monitor = new TlsMonitor("n1", () -> now);
    private int port;

    @TempDir
    private Path directory;

    AcceptorTlsTest() throws Exception {}

    @AfterEach
    void stop() {
        log.close();
        threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void renamedFileAppliesToNewConnectionsAndOpenOnesStay() throws Exception {
        var masked =
                PasswordMaskingUtil.wrap(PasswordMaskingUtil.getDefaultCodec().encode(PASSWORD));
        var older = write("new.p12", second.keyStore());
        var store = write("s.p12", first.keyStore());
        listen("keyStorePath=file:DIR/s.p12;keyStorePassword=" + masked);

        try (var open = TestAuthority.connect(authority.client(), port)) {
            Files.move(older, store, ATOMIC_MOVE);

            assertPresents(second);
            assertEchoes(open);
        }
    }

    @Test
    void detectsRewriteWithSameSizeAndModificationTime() throws Exception {
        var file = write("s.pem", padded(first.keyAndCertificatePem()));
        var modified = Files.getLastModifiedTime(file);
        listen(PEM);

        Files.setLastModifiedTime(write("s.pem", padded(second.keyAndCertificatePem())), modified);

        assertPresents(second);
    }

    @Test
    void followsSymbolicLinksThatKubernetesSwaps() throws Exception {
        write("..v1/s.p12", first.keyStore());
        write("..v2/s.p12", second.keyStore());
        var data = Files.createSymbolicLink(directory.resolve("..data"), Path.of("..v1"));
        Files.createSymbolicLink(directory.resolve("s.p12"), Path.of("..data/s.p12"));
        listen(PKCS12);

        Files.move(Files.createSymbolicLink(directory.resolve("..tmp"), Path.of("..v2")), data, ATOMIC_MOVE);

        assertPresents(second);
    }

    @Test
    void ignoresFileThatIsStillBeingWritten() throws Exception {
        write("s.pem", first.keyAndCertificatePem());
        listen(PEM);
        var content = second.keyAndCertificatePem();

        for (var length = 0; length < content.length; length += 100) {
            write("s.pem", Arrays.copyOf(content, length));
            monitor.check();
            assertThat(monitor.warnings()).isEmpty();
        }
        write("s.pem", content);

        assertPresents(second);
    }

    @Test
    void waitsUntilBothKeyAndCertificateAreReplaced() throws Exception {
        var key = write("tls.key", first.keyPem());
        var certificate = write("tls.crt", first.certificatePem());
        Files.writeString(directory.resolve("s.pemcfg"), "source.key=" + key + "\nsource.cert=" + certificate);
        listen("keyStoreType=PEMCFG;keyStorePath=DIR/s.pemcfg");
        var current = first;

        for (var algorithm : new String[] {"EC", "RSA", "RSA", "EC"}) {
            var next = authority.issue(algorithm, inDays(-1), inDays(365));
            write("tls.key", next.keyPem());
            assertRejected(current, "the private key does not match the certificate");

            write("tls.crt", next.certificatePem());
            assertPresents(next);
            current = next;
        }
    }

    @Test
    void brokenReplacementsAreReportedOnceAndLaterGoodOneIsUsed() throws Exception {
        var store = write("s.p12", first.keyStore());
        listen(PKCS12 + ";keyStoreAlias=server");

        write("s.p12", second.keyStore("server", "otherSecret"));
        assertRejected(first, "keystore password was incorrect");
        now = now.plus(Duration.ofMinutes(2));
        assertRejected(first, "keystore password was incorrect");
        Files.delete(store);
        assertRejected(first, "Failed to find a store");
        write("s.p12", Arrays.copyOf(second.keyStore(), 300));
        assertRejected(first, "cannot load keyStorePath " + store);
        write("s.p12", second.keyStore("other", PASSWORD));
        assertRejected(first, "no private key with a certificate under the alias 'server'");
        write("s.p12", new Identity(first.key(), second.certificate()).keyStore());
        assertRejected(first, "the private key does not match the certificate");
        write("s.p12", authority.issue("EC", inDays(-9), inDays(-1)).keyStore());
        assertRejected(first, "the new certificate expired at");
        write("s.p12", second.keyStore());

        assertPresents(second);
        assertThat(log.linesWith("acceptor 'reloaded'")).hasSize(6).doesNotHaveDuplicates();
    }

    @Test
    void rejectsKeyThatNoEnabledCipherSuiteCanUse() throws Exception {
        write("s.pem", first.keyAndCertificatePem());
        listen(PEM + ";enabledProtocols=TLSv1.2;enabledCipherSuites=TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256");

        write("s.pem", authority.issue("RSA", inDays(-1), inDays(365)).keyAndCertificatePem());
        assertRejected(first, "none of the enabledCipherSuites works with a key of type RSA");
        write("s.pem", second.keyAndCertificatePem());

        assertPresents(second);
    }

    @Test
    void certificateIsUsedOnceItBecomesValid() throws Exception {
        now = inDays(-10);
        write("s.p12", first.keyStore());
        listen(PKCS12);
        var early = authority.issue("EC", inDays(-1), inDays(365));

        write("s.p12", early.keyStore());
        assertRejected(first, "the new certificate is not valid before");
        now = inDays(0);

        assertPresents(early);
    }

    @Test
    void acceptorWithoutUsableKeyStoreRecoversOnceItIsRepaired() throws Exception {
        write("s.p12", first.keyStore("server", "otherSecret"));
        listen(PKCS12);
        assertThat(monitor.loadFailures()).singleElement().asString().endsWith("keystore password was incorrect");
        assertThatThrownBy(() -> authority.presentedAt(port)).isInstanceOf(IOException.class);

        write("s.p12", first.keyStore());

        assertPresents(first);
    }

    @Test
    void trustStoreAndRevocationListApplyToNewAndResumingClients() throws Exception {
        var other = new TestAuthority("other");
        var client = authority.client(second);
        var otherClient = authority.client(other.issue());
        write("s.p12", first.keyStore());
        write("ca.pem", authority.certificatePem());
        write("crl.pem", authority.revocationList());
        listen(PKCS12 + ";needClientAuth=true;trustStoreType=PEM;trustStorePath=DIR/ca.pem;crlPath=DIR/crl.pem");
        assertAccepted(client);

        write("crl.pem", new byte[0]);
        assertWarns("it has no revocation list");
        assertAccepted(client);
        write("crl.pem", authority.revocationList(second));
        settle();
        assertThatThrownBy(() -> assertAccepted(client)).isInstanceOf(IOException.class);

        write("ca.pem", new byte[0]);
        assertWarns("ca.pem");
        assertThatThrownBy(() -> assertAccepted(otherClient)).isInstanceOf(IOException.class);
        write("ca.pem", other.certificatePem());
        write("crl.pem", other.revocationList());
        settle();
        assertAccepted(otherClient);
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, PEM, s.pem", "UTF-8, PEMCFG, s.pemcfg", "UTF-16LE, PEM, s.pem", "UTF-16LE, PEMCFG, s.pemcfg"})
    void readsPemFilesThatWindowsSaved(Charset encoding, String type, String store) throws Exception {
        var other = new TestAuthority("other");
        var key = writeMarked("tls.key", encoding, first.keyPem());
        var certificate = writeMarked("tls.crt", encoding, first.certificatePem());
        var sources = "source.key=" + key + " \r\nsource.cert=" + certificate + "\t";
        writeMarked("s.pemcfg", encoding, sources.getBytes(UTF_8));
        writeMarked("s.pem", encoding, first.keyAndCertificatePem());
        writeMarked("ca.pem", encoding, authority.certificatePem(), other.certificatePem());

        listen("keyStoreType=" + type + ";keyStorePath=DIR/" + store
                + ";needClientAuth=true;trustStoreType=PEMCA;trustStorePath=DIR/ca.pem");

        assertThat(monitor.loadFailures()).isEmpty();
        assertAccepted(authority.client(second));
        assertAccepted(authority.client(other.issue()));
    }

    @Test
    void changedFilesWaitForRestartIfAutoReloadIsDisabled() throws Exception {
        write("s.p12", first.keyStore());
        listen(PKCS12 + ";sslAutoReload=false");
        assertPresents(first);

        write("s.p12", second.keyStore());

        assertRejected(first, "sslAutoReload is false");
    }

    @Test
    void warnsDailyFromThirtyDaysBeforeExpiryUntilReplaced() throws Exception {
        var expiring = authority.issue("EC", inDays(-1), inDays(31));
        write("s.p12", expiring.keyStore());
        listen(PKCS12);
        assertPresents(expiring);
        assertThat(gauge("quorummq.tls.certificate.days")).isCloseTo(31, within(0.1));

        now = inDays(2);
        settle();
        assertThat(monitor.warnings())
                .singleElement()
                .asString()
                .startsWith("the certificate of acceptor 'reloaded' on n1 expires on ");
        assertThat(log.linesWith("acceptor 'reloaded'")).isEqualTo(monitor.warnings());
        now = inDays(32);
        settle();
        assertThat(log.linesWith("acceptor 'reloaded' on n1 expired on")).hasSize(1);

        write("s.p12", second.keyStore());
        assertPresents(second);
        assertThat(gauge("quorummq.tls.certificate.days")).isCloseTo(333, within(0.1));
    }

    /** Starts an echo server with the TLS options of an acceptor. */
    private void listen(String options) {
        var url = "tcp://127.0.0.1:0?sslEnabled=true;" + options.replace("DIR", directory.toString());
        var tls = AcceptorTls.of(
                        ConfigurationUtils.parseAcceptorURI("reloaded", url).get(0))
                .orElseThrow();
        monitor.watch(tls.reloader(), registry);
        var server = new ServerBootstrap()
                .group(threads)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) throws IOException {
                        channel.pipeline().addLast(tls.newHandler(channel.alloc(), null, 0), new Echo());
                    }
                })
                .bind("127.0.0.1", 0)
                .syncUninterruptibly();
        port = ((InetSocketAddress) server.channel().localAddress()).getPort();
    }

    private Path write(String name, byte[] content) throws IOException {
        var file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.write(file, content);
    }

    /** Joins the parts, each with its own byte order mark and with the line endings of Windows. */
    private Path writeMarked(String name, Charset encoding, byte[]... parts) throws IOException {
        var text = new StringBuilder();
        for (var part : parts) {
            text.append('\uFEFF').append(new String(part, UTF_8).replace("\n", "\r\n"));
        }
        return write(name, text.toString().getBytes(encoding));
    }

    private static byte[] padded(byte[] pem) {
        var padded = Arrays.copyOf(pem, 2000);
        Arrays.fill(padded, pem.length, padded.length, (byte) '\n');
        return padded;
    }

    /** A change is loaded by the second check that sees it. The third shows whether anything is logged again. */
    private void settle() {
        monitor.check();
        monitor.check();
        monitor.check();
    }

    private void assertPresents(Identity expected) throws Exception {
        settle();
        assertThat(monitor.warnings()).isEmpty();
        assertThat(gauge("quorummq.tls.reload.failed")).isZero();
        assertThat(authority.presentedAt(port)).isEqualTo(expected.certificate());
    }

    private void assertRejected(Identity kept, String cause) throws Exception {
        assertWarns(cause);
        assertThat(authority.presentedAt(port)).isEqualTo(kept.certificate());
    }

    private void assertWarns(String cause) {
        settle();
        assertThat(monitor.warnings())
                .singleElement()
                .asString()
                .startsWith("n1: acceptor 'reloaded': ")
                .contains(cause)
                .doesNotContain(PASSWORD);
        assertThat(gauge("quorummq.tls.reload.failed")).isOne();
    }

    private void assertAccepted(SSLContext client) throws IOException {
        try (var socket = TestAuthority.connect(client, port)) {
            assertEchoes(socket);
        }
    }

    private static void assertEchoes(Socket socket) throws IOException {
        socket.getOutputStream().write(7);
        if (socket.getInputStream().read() != 7) {
            throw new IOException("the server closed the connection");
        }
    }

    private double gauge(String name) {
        return registry.get(name).tag("listener", "acceptor/reloaded").gauge().value();
    }

    private static final class Echo extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            context.writeAndFlush(message, context.voidPromise());
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close(context.voidPromise());
        }
    }
}
