/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.WildcardConfiguration;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTReasonCodes;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;

/** The syntax of MQTT's topic names and filters, and their matching. */
final class TopicFilters {
    private TopicFilters() {}

    static void checkName(String topic) throws PacketRejectedException {
        if (topic.isEmpty() || hasWildcard(topic)) {
            throw new PacketRejectedException(
                    MQTTReasonCodes.TOPIC_NAME_INVALID, "the topic name '" + topic + "' is empty or has a wildcard");
        }
    }

    static void checkFilter(String filter) throws PacketRejectedException {
        var levels = filter.split("/", -1);
        var isValid = !filter.isEmpty();
        if (MQTTUtil.isSharedSubscription(filter)) {
            var hasTopic = levels.length > 3 || (levels.length == 3 && !levels[2].isEmpty());
            isValid = hasTopic && !levels[1].isEmpty() && !hasWildcard(levels[1]);
        }
        for (var i = 0; i < levels.length; i++) {
            isValid &= !hasWildcard(levels[i])
                    || levels[i].equals("+")
                    || (levels[i].equals("#") && i == levels.length - 1);
        }
        if (!isValid) {
            throw new PacketRejectedException(
                    MQTTReasonCodes.MALFORMED_PACKET,
                    "the topic filter '" + filter
                            + "' is invalid. A wildcard must be a whole level, # must be the last,"
                            + " and a shared subscription has the form $share/NAME/FILTER");
        }
    }

    private static boolean hasWildcard(String text) {
        return text.indexOf(MQTTUtil.PLUS) >= 0 || text.indexOf(MQTTUtil.HASH) >= 0;
    }

    /** Returns whether an address matches that of a filter. Artemis' own test takes a dot within a level for a delimiter. */
    static boolean matches(String address, SimpleString pattern, WildcardConfiguration wildcards) {
        var levels = SimpleString.of(address).getPaths(wildcards.getDelimiter());
        var wanted = pattern.getPaths(wildcards.getDelimiter());
        for (var i = 0; i < wanted.length; i++) {
            if (wanted[i].equals(wildcards.getAnyWordsString())) {
                return true;
            }
            if (i == levels.length
                    || !(wanted[i].equals(levels[i]) || wanted[i].equals(wildcards.getSingleWordString()))) {
                return false;
            }
        }
        return levels.length == wanted.length;
    }

    /** Returns a pattern that matches at least the same addresses, and in which no level has to be counted. */
    static String widened(SimpleString pattern, WildcardConfiguration wildcards) {
        var prefix = new StringBuilder();
        for (var level : pattern.getPaths(wildcards.getDelimiter())) {
            if (level.equals(wildcards.getSingleWordString())) {
                return prefix + wildcards.getAnyWordsString();
            }
            prefix.append(level).append(wildcards.getDelimiter());
        }
        return pattern.toString();
    }

    /** Returns the topic of an address. Artemis alone would double the backslashes that it has already doubled for the address. */
    static String topicOf(String address, WildcardConfiguration wildcards) {
        var topic = MQTTUtil.getMqttTopicFromCoreAddress(address, wildcards);
        if (topic.indexOf('\\') < 0) {
            return topic;
        }
        var published = topic.replace("\\".repeat(4), "\\");
        return MQTTUtil.getCoreAddressFromMqttTopic(published, wildcards).equals(address) ? published : topic;
    }
}
