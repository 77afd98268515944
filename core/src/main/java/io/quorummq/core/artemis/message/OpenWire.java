/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message;

/** The protocol of ActiveMQ Classic. */
public final class OpenWire {
    /** As acceptors and connections name it. Artemis has the constant in a module that this one does without. */
    public static final String PROTOCOL = "OPENWIRE";

    /** The beginning of the addresses on which the broker notifies clients of events. */
    public static final String ADVISORY_PREFIX = "ActiveMQ.Advisory.";

    /** The property in which Artemis stores the id that an OpenWire producer gave a message. */
    public static final String MESSAGE_ID = "__HDR_MESSAGE_ID";

    private OpenWire() {}
}
