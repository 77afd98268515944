/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.endpoints;

import io.quorummq.core.credential.Credential;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The endpoints of a cluster's nodes for each protocol, and the credential that is valid for all of them. Test and demo
 * clients use them to connect.
 */
public record ClusterEndpoints(List<URI> cmq, List<String> core, List<String> amqp, Credential credential) {
    /** Without this URL option, the Artemis client reports an asynchronous send as complete once it has written it. */
    public static final String CORE_CONFIRMATIONS = "confirmationWindowSize=1048576";

    /**
     * URL options that make the Artemis client try each node in turn until it finds the leader; with reconnectAttempts
     * it would only retry the failed node. An interrupted call fails after ten seconds instead of thirty, and an
     * unresponsive node is abandoned after four to nine seconds instead of a minute. The same options are documented in
     * docs/clients/failover.md.
     */
    public static final String CORE_FAILOVER = "?reconnectAttempts=0&failoverAttempts=-1"
            + "&useTopologyForLoadBalancing=false&initialConnectAttempts=100&retryInterval=50&callTimeout=10000"
            + "&clientFailureCheckPeriod=1000&connectionTTL=4000&connect-timeout-millis=1500&" + CORE_CONFIRMATIONS;

    /**
     * The AMQP idle timeout. After this long without traffic, a client disconnects from its node, and a node from its
     * client.
     */
    public static final int AMQP_IDLE_MILLIS = 6_000;

    /**
     * The failover URL options for Qpid JMS. By default, its reconnect delay doubles up to half a minute, so it could
     * reconnect that long after the leader is back. It would also wait forever for a node that fails while a new
     * transaction is being started.
     */
    public static final String AMQP_FAILOVER =
            "?failover.maxReconnectDelay=100&jms.connectTimeout=5000&jms.requestTimeout=60000"
                    + "&failover.nested.amqp.idleTimeout=" + AMQP_IDLE_MILLIS
                    + "&failover.nested.transport.connectTimeout=2000";

    /**
     * The failover URL options for the ActiveMQ Classic client. By default, it retries with increasing delays, takes
     * over a minute to detect an unresponsive node, and gives up on a message at its seventh delivery. The spelling
     * "Inital" is the library's.
     */
    public static final String OPENWIRE_FAILOVER =
            "?initialReconnectDelay=100&useExponentialBackOff=false&timeout=30000&nested.connectionTimeout=2000"
                    + "&nested.wireFormat.maxInactivityDuration=4000&nested.wireFormat.maxInactivityDurationInitalDelay=4000"
                    + "&jms.redeliveryPolicy.maximumRedeliveries=-1";

    /** Copies the lists. */
    public ClusterEndpoints {
        cmq = List.copyOf(cmq);
        core = List.copyOf(core);
        amqp = List.copyOf(amqp);
    }

    /** Returns the same endpoints, rotated so that clients try the given node first. */
    public ClusterEndpoints beginningWith(int node) {
        return new ClusterEndpoints(rotated(cmq, node), rotated(core, node), rotated(amqp, node), credential);
    }

    private static <T> List<T> rotated(List<T> nodes, int first) {
        var turned = new ArrayList<>(nodes);
        Collections.rotate(turned, -first);
        return turned;
    }

    /** Returns the URI for the Artemis JMS client that names only the first node. */
    public String shortCoreUri() {
        return "tcp://" + core.get(0) + "?reconnectAttempts=-1&" + CORE_CONFIRMATIONS;
    }

    /** Returns the URI for Qpid JMS that names only the first node. */
    public String shortAmqpUri() {
        return "failover:(amqp://" + amqp.get(0) + ")";
    }

    /** Returns the connection URI for the Artemis JMS client. */
    public String coreUri() {
        return core.size() == 1
                ? "tcp://" + core.get(0)
                : core.stream().map(at -> "tcp://" + at).collect(Collectors.joining(",", "(", ")" + CORE_FAILOVER));
    }

    /** Returns the connection URI for the JMS adapter. */
    public String adapterUri() {
        return "quorummq://" + String.join(",", amqp);
    }

    /** Returns the connection URI for Qpid JMS. */
    public String amqpUri() {
        return amqp.stream()
                .map(at -> "amqp://" + at)
                .collect(Collectors.joining(",", "failover:(", ")" + AMQP_FAILOVER));
    }

    /** Returns the connection URI for the ActiveMQ Classic JMS client. */
    public String openWireUri() {
        return core.stream()
                .map(at -> "tcp://" + at)
                .collect(Collectors.joining(",", "failover:(", ")" + OPENWIRE_FAILOVER));
    }
}
