/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the check with which a load balancer finds the leader. */
final class LeaderHealthCheckTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String PLUGIN = "ReplicationPlugin\">";

    /** A single node opens its HTTP port only when the other shards have loaded too. */
    private static final String SHARDS = "<property key='initial-shards' value='2'/>";

    @Test
    void clientPortsAreOpenAsSoonAsAStartingNodeReportsThatItIsTheLeader(@TempDir Path directory) throws Exception {
        try (var node = new TestNode(directory, xml -> xml.replace(PLUGIN, PLUGIN + SHARDS))) {
            var loadBalancer = new FutureTask<>(() -> {
                await().pollInSameThread()
                        .pollInterval(Duration.ofMillis(1))
                        .atMost(PATIENCE)
                        .ignoreExceptionsInstanceOf(IOException.class)
                        .until(() -> isLeader(node));
                try (var http = new Socket("127.0.0.1", node.port(Port.CMQ));
                        var core = new Socket("127.0.0.1", node.port(Port.CORE))) {
                    return http.isConnected() && core.isConnected();
                }
            });

            node.restart(new Thread(loadBalancer, "load-balancer")::start);

            assertThat(loadBalancer.get()).isTrue();
        }
    }

    private static boolean isLeader(TestNode node) throws IOException {
        var check = URI.create("http://127.0.0.1:" + node.port(Port.ADMIN) + "/health/leader");
        var connection = (HttpURLConnection) check.toURL().openConnection();
        try {
            return connection.getResponseCode() == HttpURLConnection.HTTP_OK;
        } finally {
            connection.disconnect();
        }
    }
}
