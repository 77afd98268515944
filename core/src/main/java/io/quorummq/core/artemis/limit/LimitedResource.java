/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit;

import io.quorummq.core.limit.ResourceLimit;

/** A resource held by a connection that has both a broker-wide and a per-connection limit. */
public enum LimitedResource {
    SESSION(ResourceLimit.SESSIONS, ResourceLimit.CONNECTION_SESSIONS),
    LINK(ResourceLimit.LINKS, ResourceLimit.CONNECTION_LINKS),
    TRANSACTION(ResourceLimit.TRANSACTIONS, ResourceLimit.CONNECTION_TRANSACTIONS);

    private final ResourceLimit ofBroker;
    private final ResourceLimit ofConnection;

    LimitedResource(ResourceLimit ofBroker, ResourceLimit ofConnection) {
        this.ofBroker = ofBroker;
        this.ofConnection = ofConnection;
    }

    ResourceLimit ofBroker() {
        return ofBroker;
    }

    ResourceLimit ofConnection() {
        return ofConnection;
    }
}
