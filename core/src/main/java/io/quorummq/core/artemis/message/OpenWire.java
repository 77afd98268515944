/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message;

/** Constants for OpenWire, the protocol of ActiveMQ Classic. */
public final class OpenWire {
    /**
     * The protocol name that acceptors and connections use. Artemis defines this constant in a module that this one
     * does not depend on.
     */
    public static final String PROTOCOL = "OPENWIRE";

    /** The prefix of the addresses on which the broker notifies clients of events. */
    public static final String ADVISORY_PREFIX = "ActiveMQ.Advisory.";

    /** The property in which Artemis stores the id that an OpenWire producer gave a message. */
    public static final String MESSAGE_ID = "__HDR_MESSAGE_ID";

    private OpenWire() {}
}
