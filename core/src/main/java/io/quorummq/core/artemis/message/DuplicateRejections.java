/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message;

import org.apache.activemq.artemis.core.server.MessageReference;

/** Marks the messages that an ActiveMQ Classic client has rejected only because it has seen their id before. */
public final class DuplicateRejections {
    private enum Mark {
        BEING_REJECTED,
        NEEDS_NEW_ID
    }

    private DuplicateRejections() {}

    /** Announces that the next rejection of the message is that of a duplicate. */
    public static void announce(MessageReference ref) {
        ref.setProtocolData(Mark.class, Mark.BEING_REJECTED);
    }

    /** Returns whether the message is being rejected only as a duplicate. If so, its later deliveries bypass the detection. */
    public static boolean takeRejection(MessageReference ref) {
        if (ref.getProtocolData(Mark.class) != Mark.BEING_REJECTED) {
            return false;
        }
        requireNewId(ref);
        return true;
    }

    /** Makes the later deliveries of a message bypass the detection. */
    public static void requireNewId(MessageReference ref) {
        ref.setProtocolData(Mark.class, Mark.NEEDS_NEW_ID);
    }

    public static boolean needsNewId(MessageReference ref) {
        return ref.getProtocolData(Mark.class) != null;
    }
}
