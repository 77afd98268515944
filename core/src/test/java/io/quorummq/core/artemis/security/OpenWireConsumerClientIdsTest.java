/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.extension.UnreadableItems;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the choice of a subscription while its shard is unavailable. An AMQP connection stands in, because this module has no OpenWire. */
public final class OpenWireConsumerClientIdsTest {
    @Test
    void subscriptionOfAnEarlierReleaseIsFoundAfterAnOutage(@TempDir Path directory) throws Exception {
        try (var shards = LinkedShards.start(directory, TestEngine::inMemory, "far");
                var connection = shards.shard(0).amqp("app")) {
            shards.shard(1)
                    .server()
                    .createQueue(QueueConfiguration.of("all").setAddress("far").setRoutingType(RoutingType.MULTICAST));
            connection.createSession();
            var server = shards.shard(0).server();
            var client = server.getSessions().iterator().next().getRemotingConnection();
            var losses = new AtomicInteger(6);
            shards.network = (from, to, request, deliver) -> losses.getAndDecrement() > 0
                    ? CompletableFuture.failedFuture(new IOException("the request was lost"))
                    : deliver.get();
            var command = new ConsumerInfo();

            var claims =
                    new SubscriptionClaims(server, FeatureLevel.LATEST, new UnreadableItems(InstantSource.system()));
            var mayRun = new OpenWireConsumerClientIds(server, CredentialSecurityManager.of(server), claims)
                    .complete(command, client);

            assertThat(mayRun).isTrue();
            assertThat(command.getClientId()).isNull();
        }
    }

    /** The command of a client that sends no client ID, and its destination. */
    public static final class ConsumerInfo {
        private @Nullable String clientId;

        public Object getDestination() {
            return this;
        }

        public String getPhysicalName() {
            return "far";
        }

        public String getSubscriptionName() {
            return "all";
        }

        public @Nullable String getClientId() {
            return clientId;
        }

        public void setClientId(String id) {
            clientId = id;
        }
    }
}
