/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.TestEngine;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.artemis.protocol.session.SubscriptionClaims;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.command.ActiveMQTopic;
import org.apache.activemq.command.ConsumerInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the choice of a subscription while its shard is unavailable. An AMQP connection stands in for the client. */
final class OpenWireConsumerClientIdsTest {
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
            command.setDestination(new ActiveMQTopic("far"));
            command.setSubscriptionName("all");

            var claims =
                    new SubscriptionClaims(server, FeatureLevel.LATEST, new UnreadableItems(InstantSource.system()));
            var mayRun = new OpenWireConsumerClientIds(server, CredentialSecurityManager.of(server), claims)
                    .intercept(command, client);

            assertThat(mayRun).isTrue();
            assertThat(command.getClientId()).isNull();
        }
    }
}
