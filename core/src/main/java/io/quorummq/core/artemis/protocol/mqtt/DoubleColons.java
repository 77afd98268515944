/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import org.apache.activemq.artemis.utils.CompositeAddress;

/** Hides the {@code ::} in MQTT's names from Artemis, which reads any name that has one as {@code address::queue}. */
final class DoubleColons {
    /** This form is stored. It encodes only one colon, so that it differs from a name that a client has URL-encoded. */
    private static final String ESCAPED = ":%3A";

    private DoubleColons() {}

    static String escape(String name) {
        return name.replace(CompositeAddress.SEPARATOR, ESCAPED);
    }

    static String unescape(String name) {
        return name.replace(ESCAPED, CompositeAddress.SEPARATOR);
    }
}
