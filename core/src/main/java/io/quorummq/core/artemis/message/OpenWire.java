/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message;

import java.util.UUID;
import org.apache.activemq.artemis.api.core.SimpleString;

/** Constants of OpenWire, the protocol of ActiveMQ Classic. */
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

    /** The property with which Artemis remembers to compress a body for OpenWire consumers. */
    public static final String COMPRESSED = "__HDR_COMPRESSED";

    /** Larger bodies that arrive in one frame are converted straight into a file. */
    public static final int INLINE_BODY_BYTES_MAX = 512 << 10;

    /**
     * The property that carries a large body past Artemis' converter. Its name is random, because a client that set it would
     * bypass the validation.
     */
    public static final SimpleString RAW_BODY = SimpleString.of("QMQ_BODY_" + UUID.randomUUID());

    private OpenWire() {}
}
