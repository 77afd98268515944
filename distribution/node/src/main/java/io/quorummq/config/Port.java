/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.replication.ReplicationSettings;
import io.quorummq.replication.peer.NodeAddress;

/** A port on which a node listens, with the system property and the command-line option that override its number. */
public enum Port {
    CMQ("CMQ HTTP", "quorummq.cmq.port", "--cmq-port", 8080),
    CORE("core and AMQP", "quorummq.core.port", "--core-port", 61616),
    AMQP("AMQP", "quorummq.amqp.port", "--amqp-port", 5672),
    ADMIN("admin", "quorummq.admin.port", "--admin-port", 9090),
    /**
     * The peer port. Its default comes from the instance's {@code cluster.properties}, which is also where the other
     * nodes look it up.
     */
    RAFT("Raft", "quorummq.raft.port", "--raft-port", NodeAddress.USUAL_PORT),
    /** The port to which other nodes relay client connections. Unless it is set, it follows the peer port. */
    RELAY("relay", "quorummq.relay.port", "--relay-port", ReplicationSettings.defaultRelayPort(NodeAddress.USUAL_PORT));

    private final String title;
    private final String property;
    private final String option;
    private final int usual;

    Port(String title, String property, String option, int usual) {
        this.title = title;
        this.property = property;
        this.option = option;
        this.usual = usual;
    }

    /** Returns the display name of the protocols served on this port. */
    public String title() {
        return title;
    }

    /** Returns the system property from which {@code broker.xml} takes the port number. */
    public String property() {
        return property;
    }

    /** Returns the command-line option that sets the port number. */
    public String option() {
        return option;
    }

    /** Returns the default port number. */
    public int defaultNumber() {
        return usual;
    }
}
