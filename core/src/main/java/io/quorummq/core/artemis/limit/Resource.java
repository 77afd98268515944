/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.limit.Limit;

/** A resource held by a connection that has both a broker-wide and a per-connection limit. */
public enum Resource {
    SESSION(Limit.SESSIONS, Limit.CONNECTION_SESSIONS),
    LINK(Limit.LINKS, Limit.CONNECTION_LINKS),
    TRANSACTION(Limit.TRANSACTIONS, Limit.CONNECTION_TRANSACTIONS);

    private final Limit ofBroker;
    private final Limit ofConnection;

    Resource(Limit ofBroker, Limit ofConnection) {
        this.ofBroker = ofBroker;
        this.ofConnection = ofConnection;
    }

    Limit ofBroker() {
        return ofBroker;
    }

    Limit ofConnection() {
        return ofConnection;
    }
}
