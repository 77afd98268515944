/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.config.WildcardConfiguration;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.jspecify.annotations.Nullable;

/** Reads the fields of an MQTT 5 message from the properties in which Artemis stores them. */
public final class MqttFields {
    private static final WildcardConfiguration DOTTED = new WildcardConfiguration();

    /** Matches the key of a user property, and captures its position and its name. */
    private static final Pattern USER_PROPERTY = Pattern.compile(
            Pattern.quote(MQTTUtil.MQTT_USER_PROPERTY_KEY_PREFIX) + "([0-9]{1,9})\\.(.*)", Pattern.DOTALL);

    private MqttFields() {}

    public static boolean isFromMqtt(Message core) {
        return core.containsProperty(MQTTUtil.MQTT_QOS_LEVEL_KEY);
    }

    /** Returns the address of the response topic. */
    public static @Nullable String responseAddress(Message core) {
        return core.getObjectProperty(MQTTUtil.MQTT_RESPONSE_TOPIC_KEY) instanceof CharSequence topic
                ? MQTTUtil.getCoreAddressFromMqttTopic(topic.toString(), DOTTED)
                : null;
    }

    /** Returns the correlation data as a string if it is UTF-8 text, and as a byte array otherwise. */
    public static @Nullable Object correlationId(Message core) {
        if (!(core.getObjectProperty(MQTTUtil.MQTT_CORRELATION_DATA_KEY) instanceof byte[] data)) {
            return null;
        }
        var text = new String(data, StandardCharsets.UTF_8);
        return Arrays.equals(text.getBytes(StandardCharsets.UTF_8), data) ? text : data;
    }

    /** Returns the user properties. If a name is repeated, one of its values is returned. */
    public static Map<String, String> userProperties(Message core) {
        var properties = new TreeMap<String, String>();
        orderedUserProperties(core).forEach(pair -> properties.put(pair.getKey(), pair.getValue()));
        return properties;
    }

    /** Returns the user properties in the order in which they were published. */
    public static Collection<Map.Entry<String, String>> orderedUserProperties(Message core) {
        if (!core.containsProperty(MQTTUtil.MQTT_USER_PROPERTY_EXISTS_KEY)) {
            return List.of();
        }
        var byPosition = new TreeMap<Integer, Map.Entry<String, String>>();
        for (var key : core.getPropertyNames()) {
            var parts = USER_PROPERTY.matcher(key);
            if (parts.matches()) {
                byPosition.put(
                        Integer.valueOf(parts.group(1)),
                        Map.entry(parts.group(2), String.valueOf(core.getObjectProperty(key))));
            }
        }
        return byPosition.values();
    }

    /** Sets user properties, in place of all that have the same names or one of the removed ones. */
    public static void setUserProperties(Message core, Map<String, Object> values, Set<String> removed) {
        var pairs = new ArrayList<>(orderedUserProperties(core));
        pairs.removeIf(pair -> values.containsKey(pair.getKey()) || removed.contains(pair.getKey()));
        values.forEach((name, value) -> pairs.add(Map.entry(name, value.toString())));
        List.copyOf(core.getPropertyNames()).stream()
                .filter(key -> USER_PROPERTY.matcher(key).matches())
                .forEach(core::removeProperty);
        for (var i = 0; i < pairs.size(); i++) {
            core.putStringProperty(
                    MQTTUtil.MQTT_USER_PROPERTY_KEY_PREFIX + i + "."
                            + pairs.get(i).getKey(),
                    pairs.get(i).getValue());
        }
        core.putIntProperty(MQTTUtil.MQTT_USER_PROPERTY_EXISTS_KEY, pairs.size());
    }
}
