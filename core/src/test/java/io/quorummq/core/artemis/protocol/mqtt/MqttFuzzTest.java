/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.quorummq.core.artemis.engine.SessionFuzzTarget;
import io.quorummq.core.artemis.engine.TestEngine;
import java.util.List;

final class MqttFuzzTest extends SessionFuzzTarget {
    /** Connects with MQTT 5 and a session that expires after a second. */
    @Override
    public String login() {
        var body = "\0\4MQTT\5\300\0\74\5\21\0\0\0\1" + field("fuzzed") + field(TestEngine.CREDENTIAL.secretId())
                + field(TestEngine.CREDENTIAL.secretKey());
        return packet(0x10, body);
    }

    @Override
    public int acceptance() {
        return 0x20;
    }

    @Override
    protected List<String> examples() {
        var subscribe = packet(0x82, "\0\1\2\13\1" + field("a/#") + "\12" + field("$share/g/a/+") + "\1");
        var properties = "\43\0\1\2\0\0\0\11\46" + field("k") + field("v");
        var publish = packet(0x35, field("a/b") + "\0\2" + (char) properties.length() + properties + "body");
        return List.of(
                subscribe + publish + packet(0x62, "\0\2") + packet(0x50, "\0\1") + packet(0x70, "\0\1"),
                packet(0x32, field("a/b") + "\0\3\0body")
                        + packet(0x40, "\0\1")
                        + packet(0xC0, "")
                        + packet(0xA2, "\0\4\0" + field("a/#"))
                        + packet(0xE0, "\0\5\21\0\0\0\0"));
    }

    private static String packet(int type, String body) {
        return "" + (char) type + (char) body.length() + body;
    }

    private static String field(String text) {
        return "\0" + (char) text.length() + text;
    }
}
