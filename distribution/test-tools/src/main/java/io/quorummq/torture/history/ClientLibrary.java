/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import java.util.List;

/** The client library of an application in the fault-injection test. */
public enum ClientLibrary {
    QPID("Qpid JMS"),
    ARTEMIS("Artemis client"),
    CLASSIC("ActiveMQ Classic"),
    REST("REST"),
    /** The JMS adapter, whose sends are idempotent. */
    ADAPTER("idempotent adapter");

    public static final List<ClientLibrary> JMS = List.of(QPID, ARTEMIS, CLASSIC, ADAPTER);

    private final String label;

    ClientLibrary(String label) {
        this.label = label;
    }

    @Override
    public String toString() {
        return label;
    }
}
