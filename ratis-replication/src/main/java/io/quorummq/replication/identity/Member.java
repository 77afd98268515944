/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.identity;

import io.quorummq.replication.peer.NodeAddress;
import java.util.UUID;

/**
 * One node's membership in a Raft group. The UUID identifies the voter, and a node whose data was wiped returns under a
 * new one. The label is the human-readable name.
 */
public record Member(UUID id, String label, String host, int port) {
    public Member {
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException("port of member " + label + " is " + port + "; allowed: 1 to 65535");
        }
        if (label.isBlank() || host.isBlank()) {
            throw new IllegalArgumentException("member " + id + " needs a label and a host");
        }
    }

    /** Returns the endpoint on which the member listens for its peers. */
    public NodeAddress peerAddress() {
        return new NodeAddress(host, port);
    }

    public String address() {
        return host.contains(":") ? "[" + host + "]:" + port : host + ":" + port;
    }
}
