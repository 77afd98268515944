/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import java.util.List;

/**
 * The property names that JMS, Artemis and QuorumMQ use for their own purposes. API callers can neither set nor see
 * these properties.
 */
public final class ReservedProperties {
    public static final List<String> PREFIXES =
            List.of("JMS", "_AMQ", "__AMQ", "__HDR_", "AMQ_SCHEDULED_", "CMQ_", "QMQ_", "mqtt.", "NATIVE_MESSAGE_ID");

    private ReservedProperties() {}

    public static boolean contains(String name) {
        for (var prefix : PREFIXES) {
            if (name.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }
}
