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

    /** The beginnings of the names that only describe a delivery, and ask nothing of a send. */
    private static final List<String> DESCRIPTIVE = List.of(
            "JMS_AMQP_",
            "JMSXDeliveryCount",
            "JMSXGroupSeq",
            "JMSXUserID",
            "_AMQ_ACTUAL_EXPIRY",
            "_AMQ_CONTENT_TYPE",
            "_AMQ_DEAD_LETTER_",
            "_AMQ_EDITED_BY",
            "_AMQ_Fed_Hops",
            "_AMQ_GROUP_SEQUENCE",
            "_AMQ_Hops",
            "_AMQ_INGRESS_TIMESTAMP",
            "_AMQ_LARGE_",
            "_AMQ_ORIG_",
            "_AMQ_PREFIX",
            "_AMQ_ROUTING_TYPE",
            "_AMQ_VALIDATED_USER",
            "__AMQ_CID",
            "__HDR_",
            "mqtt.",
            "NATIVE_MESSAGE_ID");

    private ReservedProperties() {}

    /** Returns whether the broker or a client library adds the property to a delivery, so that a send ignores it. */
    public static boolean isDescriptive(String name) {
        return DESCRIPTIVE.stream().anyMatch(name::startsWith);
    }

    public static boolean contains(String name) {
        for (var prefix : PREFIXES) {
            if (name.startsWith(prefix)) {
                return true;
            }
        }
        return false;
    }
}
