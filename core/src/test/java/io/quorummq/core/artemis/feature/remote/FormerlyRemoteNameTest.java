/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.tenant.TestRanges;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a name that a shard has forwarded and now owns, as after its tenant was deleted and created again. */
final class FormerlyRemoteNameTest {
    @Test
    void duplicatesAreDetected(@TempDir Path directory) throws Exception {
        try (var shards = LinkedShards.start(directory, TestEngine::inMemory, "far")) {
            var near = shards.shard(0);
            send(near, List.of("forwarded"));
            RemoteConsumersTest.eventually(() ->
                    assertThat(shards.shard(1).counts("far.orders").active()).isOne());

            TestRanges.store(near.broker().tenants().orElseThrow(), new Tenant(TenantName.DEFAULT, Map.of(), 1, 0));
            send(near, List.of("local", "local"));

            assertThat(near.counts("far.orders").active()).isOne();
        }
    }

    private static void send(TestEngine engine, List<String> ids) throws Exception {
        try (var connection = engine.core()) {
            var session = connection.createSession();
            for (var id : ids) {
                var message = session.createMessage();
                message.setStringProperty("_AMQ_DUPL_ID", id);
                session.createProducer(session.createQueue("far.orders")).send(message);
            }
        }
    }
}
