/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.localcluster.FreePortFinder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Tests that a broker either starts regardless of other activity in its process or reports why it cannot, and that it
 * leaves nothing behind.
 */
@Isolated
final class LifetimeTest {
    @Test
    void noFilePortOrThreadStaysBehind() throws Exception {
        use(new QuorumMqBroker()); // The first use makes libraries start their process-wide threads.
        var before = Thread.getAllStackTraces().keySet();

        use(new QuorumMqBroker());

        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(Thread.getAllStackTraces().keySet().stream()
                                .filter(thread -> !before.contains(thread))
                                .map(Thread::getName)
                                .filter(name ->
                                        !name.startsWith("awaitility") && !name.startsWith("ForkJoinPool.commonPool")))
                        .isEmpty());
    }

    @Test
    void aPortThatIsTakenAtTheLastMomentIsAvoided() throws Exception {
        try (var rival = new ServerSocket()) {
            use(new QuorumMqBroker().withBrokerXml(xml -> {
                if (!rival.isBound()) {
                    takeAPortOf(xml, rival);
                }
                return xml + "\n";
            }));
            assertThat(rival.isBound()).isTrue();
        }
    }

    private static void takeAPortOf(String xml, ServerSocket rival) {
        var port = Pattern.compile("tcp://127.0.0.1:(\\d+)")
                .matcher(xml)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        try {
            rival.bind(new InetSocketAddress("127.0.0.1", Integer.parseInt(port)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void systemPropertiesMoveNoPort() throws Exception {
        System.setProperty(Port.CMQ.property(), "0");
        try {
            use(new QuorumMqBroker());
        } finally {
            System.clearProperty(Port.CMQ.property());
        }
    }

    @Test
    void aWrongFileIsRefusedWithItsFault() {
        var broker = new QuorumMqBroker().withBrokerXml(xml -> xml.replace("<acceptors>", "<nonsense/><acceptors>"));

        assertThatThrownBy(() -> broker.acquire("test"))
                .hasMessageContaining("nonsense")
                .satisfies(refusal -> {
                    var directory = Pattern.compile("/\\S*quorummq-test-\\d+")
                            .matcher(refusal.getMessage())
                            .results()
                            .findFirst();
                    assertThat(Path.of(directory.orElseThrow().group())).doesNotExist();
                });
    }

    @Test
    void anEditThatFindsNothingIsRefused() {
        var broker = new QuorumMqBroker().withBrokerXml(xml -> xml.replace("<misspelled>", ""));

        assertThatThrownBy(() -> broker.acquire("test")).hasMessageContaining("the edit did not change");
    }

    @Test
    void oneThatIsNotRegisteredSaysSo() {
        assertThatThrownBy(new QuorumMqBroker()::cmqUrl).hasMessageContaining("@RegisterExtension");
    }

    private static void use(QuorumMqBroker broker) throws Exception {
        broker.acquire("test");
        var home = broker.home();
        var portOffset = broker.cmqUrl().getPort() - Port.CMQ.defaultNumber();
        try {
            JmsLibrary.ADAPTER.send(broker, "used", "hello", Duration.ZERO);
            assertThat(broker.cmq().receiveMessage("used", Duration.ZERO).join())
                    .isPresent();
        } finally {
            broker.release("test");
        }
        assertThat(home.getParent()).doesNotExist();
        assertThat(FreePortFinder.areFree(portOffset, 1)).isTrue();
    }
}
