/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.testing.LongGroup;
import jakarta.jms.Connection;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a node whose heap is too small for the stored data reports the heap that it needs, and loads all queues
 * when given that heap.
 */
@LongGroup.Limits
final class SmallHeapIT {
    private static final int MESSAGES = 1500;
    private static final int BODY_BYTES = 50_000;

    @Test
    void reportsRequiredHeapAndLoadsQueuesWithIt(@TempDir Path directory) throws Exception {
        var ports = DistributionLauncher.freePorts();
        Credential credential;
        try (var node = RunningNode.start(withHeap(directory, "2g"), directory, ports);
                var connection = connect(node, node.credential())) {
            credential = node.credential();
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var producer = session.createProducer(null);
            for (var n = 0; n < MESSAGES; n++) {
                var message = session.createBytesMessage();
                message.writeBytes(new byte[BODY_BYTES]);
                producer.send(session.createQueue("orders" + n % 5), message);
                if (n % 100 == 99) {
                    session.commit();
                }
            }
        }

        var run = Stream.concat(Stream.of("run"), ports.stream()).toArray(String[]::new);
        var rejected = withHeap(directory, "96m").run(run);

        assertThat(rejected.exitCode()).as(rejected.toString()).isEqualTo(73);
        assertThat(rejected.out() + rejected.err()).doesNotContain("OutOfMemoryError", "\tat ");
        var needed = Pattern.compile("heap of 96 MB is too small.*-Xmx(\\d+m)").matcher(rejected.err());
        assertThat(needed.find()).as(rejected.err()).isTrue();
        try (var node = RunningNode.start(withHeap(directory, needed.group(1)), directory, ports);
                var connection = connect(node, credential)) {
            var session = connection.createSession(Session.DUPS_OK_ACKNOWLEDGE);
            for (var queue = 0; queue < 5; queue++) {
                var consumer = session.createConsumer(session.createQueue("orders" + queue));
                for (var n = 0; n < MESSAGES / 5; n++) {
                    assertThat(consumer.receive(30_000).getBody(byte[].class)).hasSize(BODY_BYTES);
                }
            }
        }
    }

    private static DistributionLauncher withHeap(Path directory, String heap) {
        return DistributionLauncher.assembled(directory).with(Map.of("QUORUMMQ_JAVA_OPTS", "-Xmx" + heap));
    }

    private static Connection connect(RunningNode node, Credential credential) throws Exception {
        var connection = new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port(Port.CORE.option()))
                .createConnection(credential.secretId(), credential.secretKey());
        connection.start();
        return connection;
    }
}
