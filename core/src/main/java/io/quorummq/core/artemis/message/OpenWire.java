/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message;

/** The protocol of ActiveMQ Classic. */
public final class OpenWire {
    /** As acceptors and connections name it. Artemis has the constant in a module that this one does without. */
    public static final String PROTOCOL = "OPENWIRE";

    /** The beginning of the addresses on which the broker notifies clients of events. */
    public static final String ADVISORY_PREFIX = "ActiveMQ.Advisory.";

    private OpenWire() {}
}
