/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.cmqclient.ReceivedMessage;
import io.quorummq.testing.LongGroup;
import jakarta.jms.JMSException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests that nodes can be killed and restarted on demand, and that every client URL reaches the current leader. */
@Tag("slow")
@Isolated
@LongGroup.Packages
final class ClusterTest {
    @RegisterExtension
    final QuorumMqCluster cluster = new QuorumMqCluster()
            .withBrokerXml(xml -> xml.replace(
                    "<addresses>",
                    "<addresses><address name='declared'><anycast><queue name='declared'/></anycast></address>"));

    private static Path home;

    @Test
    void aRestartedNodeMakesTheMajorityWhenTheNextOneGoes() throws JMSException {
        var first = cluster.leader();
        home = first.home();
        assertThat(cluster.cmq().queueAttributes("declared").join().activeMessages())
                .isZero();
        assertThat(first.log()).contains("Serving CMQ at");

        cluster.kill(first);
        var second = cluster.leader();
        assertThat(second).isNotEqualTo(first);
        for (var library : JmsLibrary.values()) {
            library.send(cluster, "declared", library.name(), Duration.ZERO);
        }
        cluster.restart(first);
        cluster.stop(second);

        assertThat(cluster.cmq()
                        .batchReceiveMessage("declared", 16, Duration.ofSeconds(30))
                        .join())
                .map(ReceivedMessage::body)
                .contains("ADAPTER", "QPID", "CORE", "CLASSIC");
        cluster.kill(first);
        assertThatThrownBy(cluster::leader).hasMessageStartingWith("no leader can be elected");
    }

    @AfterAll
    static void noProcessOrFileStaysBehind() {
        assertThat(ProcessHandle.current().descendants()).isEmpty();
        assertThat(home).doesNotExist();
    }
}
