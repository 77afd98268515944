/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.LinkedShards;
import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests requests to another shard that outnumber the threads of the pool that an engine with an Artemis plugin uses. */
final class RemoteBurstTest {
    private static final int CLIENTS = 8;
    private static final String SMALL_POOL = """
            <thread-pool-max-size>2</thread-pool-max-size>
            <broker-plugins>
              <broker-plugin class-name="org.apache.activemq.artemis.core.server.plugin.impl.LoggingActiveMQServerPlugin"/>
            </broker-plugins>
            </core>""";

    @Test
    void consumersThatStartTogetherAreAllServed(@TempDir Path directory) throws Exception {
        var threads = Executors.newCachedThreadPool();
        try (var shards = LinkedShards.start(
                directory, home -> TestEngine.withBrokerXml(home, xml -> xml.replace("</core>", SMALL_POOL)), "far")) {
            var ready = new CountDownLatch(CLIENTS);
            var results = new ArrayList<Future<?>>();
            for (var i = 0; i < CLIENTS; i++) {
                results.add(threads.submit(() -> {
                    try (var connection = shards.shard(0).core()) {
                        var session = connection.createSession();
                        ready.countDown();
                        ready.await();
                        session.createConsumer(session.createQueue("far.jobs")).close();
                    }
                    return true;
                }));
            }

            assertThat(results).allSatisfy(result -> assertThat(result).succeedsWithin(Duration.ofMinutes(1)));
        } finally {
            threads.shutdownNow();
        }
    }
}
