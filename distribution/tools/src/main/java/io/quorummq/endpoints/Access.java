/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.endpoints;

import io.quorummq.core.credential.Credential;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/** Where the nodes are reached by each protocol, and the credential for all of them. */
public record Access(List<URI> cmq, List<String> core, List<String> amqp, Credential credential) {
    /**
     * What makes Artemis' client go on to the next node until it finds the one that leads: with reconnectAttempts it would
     * ask for the dead one only. A call that was cut off fails after ten seconds instead of thirty, and a node that has fallen
     * silent is given up after four to nine instead of a minute. docs/clients.md has the same.
     */
    public static final String CORE_FAILOVER = "?reconnectAttempts=0&failoverAttempts=-1"
            + "&useTopologyForLoadBalancing=false&initialConnectAttempts=100&retryInterval=50&callTimeout=10000"
            + "&clientFailureCheckPeriod=1000&connectionTTL=4000&connect-timeout-millis=1500";

    /** An AMQP client that hears nothing for so long gives its node up, and is itself given up. */
    public static final int AMQP_IDLE_MILLIS = 6_000;

    /**
     * The same for Qpid JMS. Its pauses would double up to half a minute, and it would come back that much later than the
     * leader; and it would wait for ever for a node that is lost while a transaction is begun anew.
     */
    public static final String AMQP_FAILOVER =
            "?failover.maxReconnectDelay=100&jms.connectTimeout=5000&jms.requestTimeout=60000"
                    + "&failover.nested.amqp.idleTimeout=" + AMQP_IDLE_MILLIS
                    + "&failover.nested.transport.connectTimeout=2000";

    /**
     * The same for the client of ActiveMQ Classic, which would retry ever more rarely, take half a minute to notice a silent node, and
     * give up a message that came for the seventh time.
     */
    public static final String OPENWIRE_FAILOVER =
            "?initialReconnectDelay=100&useExponentialBackOff=false&timeout=30000&nested.connectionTimeout=2000"
                    + "&nested.wireFormat.maxInactivityDuration=6000&jms.redeliveryPolicy.maximumRedeliveries=-1";

    /** Copies the lists. */
    public Access {
        cmq = List.copyOf(cmq);
        core = List.copyOf(core);
        amqp = List.copyOf(amqp);
    }

    /** The same nodes, of which clients try this one first. */
    public Access beginningWith(int node) {
        return new Access(turned(cmq, node), turned(core, node), turned(amqp, node), credential);
    }

    private static <T> List<T> turned(List<T> nodes, int first) {
        var turned = new ArrayList<>(nodes);
        Collections.rotate(turned, -first);
        return turned;
    }

    /** For Artemis' JMS client. */
    public String coreUri() {
        return core.size() == 1
                ? "tcp://" + core.get(0)
                : core.stream().map(at -> "tcp://" + at).collect(Collectors.joining(",", "(", ")" + CORE_FAILOVER));
    }

    /** For the JMS adapter. */
    public String adapterUri() {
        return "quorummq://" + String.join(",", amqp);
    }

    /** For Qpid JMS. */
    public String amqpUri() {
        return amqp.stream()
                .map(at -> "amqp://" + at)
                .collect(Collectors.joining(",", "failover:(", ")" + AMQP_FAILOVER));
    }

    /** For the JMS client of ActiveMQ Classic. */
    public String openWireUri() {
        return core.stream()
                .map(at -> "tcp://" + at)
                .collect(Collectors.joining(",", "failover:(", ")" + OPENWIRE_FAILOVER));
    }
}
