/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cli.InProcessCommand;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.model.RestClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The node of one round, whose process the test starts and stops.
 *
 * @param aliveCheck fails if the process has exited
 */
record SearchNode(Path home, Function<Port, InetSocketAddress> ports, Credential login, Runnable aliveCheck) {
    /** Is called before the first start. */
    void configure(List<Route> routes) throws IOException {
        Function<Function<Route, String>, String> all =
                xml -> routes.stream().map(xml).collect(Collectors.joining());
        var brokerXml = new BrokerXmlEditor(home);
        brokerXml.replace(
                "</address-settings>",
                all.apply(Route::addressSettings) + "$0<diverts>" + all.apply(Route::diverts) + "</diverts>");
        brokerXml.replace("</addresses>", all.apply(Route::addresses) + "$0");
        // A busy machine must not make the node close connections.
        brokerXml.replace("useEpoll=", "connectionTtl=3600000;amqpIdleTimeout=0;handshake-timeout=0;$0");
        brokerXml.replace("CmqBridge\">", "$0<property key='idle-timeout-seconds' value='3600'/>");
        brokerXml.replace(
                "protocols=\\w+,[\\w,]+",
                Wire.SENDERS.stream().map(Wire::name).collect(Collectors.joining(",", "protocols=", "")));
    }

    /** Moves the names that begin with b to a second shard. */
    void split() {
        run("tenant", "set", "default", "spread=1");
        run("shard", "split", "--tenant=default", "--prefix=b", "--yes");
    }

    String run(String... words) {
        var result = InProcessCommand.run(InstanceDirectory.at(home), words);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    Link connect(Wire wire, boolean compresses) throws Exception {
        return wire.connect(ports, login, compresses);
    }

    long count(String queue) throws Exception {
        var socket = ports.apply(Port.CMQ);
        return new RestClient(URI.create("http://" + socket.getHostString() + ":" + socket.getPort()), login)
                .count("/queues/" + queue);
    }
}
