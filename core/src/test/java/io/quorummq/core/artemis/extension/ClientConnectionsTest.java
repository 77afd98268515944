/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.GatewayClient;
import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClientConnectionsTest {
    @Test
    void stompClientGetsTheReasonWhileTheThreadHasUnfinishedWrites(@TempDir Path home) throws Exception {
        try (var engine = TestEngine.withLimits(home);
                var client = new GatewayClient(engine.port()).login()) {
            var server = engine.server();
            var connection =
                    server.getRemotingService().getConnections().iterator().next();
            var unfinished = server.getStorageManager().getContext();
            unfinished.storeLineUp();
            try {
                ClientConnections.fail(server, connection, "the reason");
            } finally {
                unfinished.done();
                server.getStorageManager().clearContext();
            }

            assertThat(client.read()).contains("ERROR", "the reason");
        }
    }
}
