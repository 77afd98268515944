/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.config.Port;
import io.quorummq.localcluster.BrokerXmlEditor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a mirror, which runs only on shard 0, never leaves out queues that it is meant to copy. */
@Tag("slow")
final class MirroredClusterTest {
    @Test
    void mirroredClusterGetsNoFurtherShard(@TempDir Path directory) throws IOException {
        try (var cluster = new ShardedCluster(directory, 1, 1)) {
            addMirror(cluster);
            cluster.start("n1");
            cluster.command("tenant", "create", "acme");

            for (var command : List.of("shard add", "shard split --tenant=acme --yes")) {
                var result = cluster.commandOn("n1", command.split(" "));

                assertThat(result.exitCode()).as(command).isNotZero();
                assertThat(result.output()).contains("a mirror, which would not copy the new shard");
            }
        }
    }

    @Test
    void clusterWithSeveralShardsStartsOnlyIfTheMirrorListsItsAddresses(@TempDir Path directory) throws IOException {
        try (var cluster = ShardedCluster.started(directory, 1, 2)) {
            cluster.stop("n1");
            var brokerXml = addMirror(cluster);

            assertThat(new InstanceValidator(cluster.home("n1")).errors())
                    .singleElement()
                    .asString()
                    .contains("only the first of 2 shards");
            assertThatThrownBy(() -> cluster.start("n1")).hasMessageContaining("only the first of 2 shards");

            brokerXml.replace("<mirror/>", "<mirror address-filter='orders'/>");
            cluster.start("n1");
        }
    }

    /** Adds a mirror whose target is a port that is reserved for this cluster, and on which nothing listens. */
    private static BrokerXmlEditor addMirror(ShardedCluster cluster) throws IOException {
        var brokerXml = new BrokerXmlEditor(cluster.home("n1").directory());
        brokerXml.replace("<acceptors>", """
                <broker-connections>
                  <amqp-connection name="dr" uri="tcp://127.0.0.1:%d" auto-start="false"><mirror/></amqp-connection>
                </broker-connections>
                $0""".formatted(cluster.port("n2", Port.AMQP)));
        return brokerXml;
    }
}
