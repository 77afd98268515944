/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.system.TestCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** A cluster of the assembled product. Its clients connect to each node in turn. */
final class Product implements Broker, AutoCloseable {
    private static final Duration START_MAX = Duration.ofMinutes(5);
    private static final Duration PATIENCE =
            Duration.ofSeconds(Integer.getInteger(MosquittoComparisonIT.PROPERTY + "patience-seconds", 60));
    private static final Pattern QUEUE =
            Pattern.compile("quorummq_(?:other_)?queue_messages\\{.*queue=\"(.*?)\".*} (\\S+)");

    private final AddressSetting setting;
    private final LocalCluster cluster;
    private final AtomicInteger connections = new AtomicInteger();

    /** Creates the cluster without starting it. */
    Product(Path directory, int nodes, AddressSetting setting) throws Exception {
        this.setting = setting;
        // The two histories of each topic count toward the limit on queues, which follows from the heap.
        var heap = setting == AddressSetting.RETROACTIVE ? "-Xmx768m" : "-Xmx256m";
        var settings = TestCluster.in(directory, heap).settings().withNodes(nodes);
        // An election that the test has not caused would end connections in the middle of a step.
        var properties = new HashMap<>(settings.properties());
        if (nodes > 1) {
            properties.put("quorummq.raft.election.timeout.millis", "5000");
        }
        cluster = new TestCluster(settings.withProperties(properties)).create();
    }

    void start() throws IOException, InterruptedException {
        cluster.disableLeaderBalancing();
        cluster.disableAutomaticSplits();
        for (var node : cluster.nodes()) {
            var xml = new BrokerXmlEditor(node.home());
            xml.replace("protocols=CORE,AMQP", "protocols=MQTT,CORE,AMQP");
            xml.replace(
                    "<address-settings>",
                    "<message-expiry-scan-period>500</message-expiry-scan-period>"
                            + "<address-queue-scan-period>500</address-queue-scan-period>$0");
            xml.replace("<max-size-messages>20000</max-size-messages>", setting == AddressSetting.PAGING ? "" : "$0 ");
            xml.replace("<address-setting match=\"#\">", "$0 " + setting.xml);
        }
        cluster.startAll();
        cluster.awaitHealthy(START_MAX);
    }

    @Override
    public InetSocketAddress endpoint() {
        var nodes = cluster.nodes();
        return nodes.get(connections.getAndIncrement() % nodes.size()).socketAddress(Port.CORE);
    }

    @Override
    public Credential login() {
        return cluster.access().credential();
    }

    @Override
    public AddressSetting setting() {
        return setting;
    }

    @Override
    public Duration patience(List<Object> steps) {
        return PATIENCE;
    }

    @Override
    public void interrupt(Interruption kind) throws IOException, InterruptedException {
        cluster.requireAlive();
        var nodes = cluster.nodes();
        var leader = cluster.awaitLeader(START_MAX);
        switch (kind) {
            case RESTART -> {
                nodes.forEach(LocalNode::terminate);
                for (var node : nodes) {
                    node.awaitExit(START_MAX);
                }
            }
            case CRASH -> cluster.killAll();
            case LEADER_TRANSFER -> cluster.shards().transfer(0, nodes.get((nodes.indexOf(leader) + 1) % nodes.size()));
            case LEADER_CRASH -> leader.kill();
        }
        cluster.startAll();
        cluster.awaitHealthy(START_MAX);
    }

    @Override
    public Map<String, Long> stored() throws IOException, InterruptedException {
        var queues = new HashMap<String, Long>();
        for (var line : cluster.awaitLeader(START_MAX).metrics().lines()) {
            var sample = QUEUE.matcher(line);
            if (sample.matches()) {
                queues.merge(sample.group(1), (long) Double.parseDouble(sample.group(2)), Long::sum);
            }
        }
        return queues;
    }

    void keepLogs(Path directory) throws IOException {
        cluster.keepLogs(directory);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
