/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.quorummq.core.FeatureLevel;

/**
 * Translates between the topics of clients and those of Artemis, for which a slash after a backslash is part of an address
 * and does not end a level.
 */
record EscapedSlashes(FeatureLevel level) {
    private static final String SEQUENCE = "\\/";

    /** Artemis' form of a level that ends in a backslash. It is stored, and differs from a name that a client has URL-encoded. */
    private static final String END_OF_LEVEL = "\\%5C/";

    /** A client's form of a slash in an address. */
    private static final String SLASH = "\\%2F";

    String toArtemis(String topic) {
        return appliesTo(topic)
                ? withoutLast((topic + '/').replace(SEQUENCE, END_OF_LEVEL).replace(SLASH, SEQUENCE))
                : topic;
    }

    String toClient(String topic) {
        return appliesTo(topic)
                ? withoutLast((topic.replace(SEQUENCE, SLASH) + '/').replace(END_OF_LEVEL, SEQUENCE))
                : topic;
    }

    /** Removes the slash that was appended to treat the last level like the others. */
    private static String withoutLast(String topic) {
        return topic.substring(0, topic.length() - 1);
    }

    private boolean appliesTo(String topic) {
        return topic.indexOf('\\') >= 0 && level.allows(FeatureLevel.MQTT_BACKSLASHES);
    }
}
