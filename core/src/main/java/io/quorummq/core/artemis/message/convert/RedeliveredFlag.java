/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import org.apache.activemq.artemis.core.server.MessageReference;

/**
 * Marks a message that an application may have seen, whether or not that counted as a delivery attempt. Protocols derive
 * their flag from the delivery count, so a marked message is shown with a count of at least 2.
 */
public final class RedeliveredFlag {
    private static final RedeliveredFlag SET = new RedeliveredFlag();

    private RedeliveredFlag() {}

    public static void set(MessageReference ref) {
        ref.setProtocolData(RedeliveredFlag.class, SET);
    }

    public static boolean isSet(MessageReference ref) {
        return ref.getProtocolData(RedeliveredFlag.class) != null;
    }
}
