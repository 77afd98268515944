/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import static io.netty.handler.codec.mqtt.MqttMessageType.PUBREC;
import static io.netty.handler.codec.mqtt.MqttVersion.MQTT_5;
import static io.quorummq.core.artemis.engine.RawMqttClient.message;
import static io.quorummq.core.artemis.engine.RawMqttClient.persistent;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.MqttTestFixture;
import io.quorummq.core.artemis.engine.TestEngine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what the journal files contain at each step of an MQTT exchange. The engine writes so little here that it never
 * replaces a file.
 */
final class MqttDurabilityTest {
    @TempDir
    static Path home;

    private static MqttTestFixture mqtt;

    @BeforeAll
    static void start() {
        mqtt = new MqttTestFixture(home, xml -> xml);
    }

    @AfterAll
    static void stop() throws IOException {
        mqtt.close();
    }

    @Test
    void acknowledgedDataIsInJournalFiles() throws Exception {
        var client = mqtt.connect(persistent(MQTT_5, "durable")
                .willFlag(true)
                .willTopic("durable/will")
                .willMessage("acknowledged will".getBytes(ISO_8859_1)));
        assertThat(isInJournal("acknowledged will")).isTrue();

        client.subscribe("acknowledged/filter", 2);
        assertThat(isInJournal("acknowledged/filter")).isTrue();

        client.publish("acknowledged/filter", "acknowledged with PUBACK");
        assertThat(isInJournal("acknowledged with PUBACK")).isTrue();

        client.send(
                message("acknowledged/filter", 2, "acknowledged with PUBREC").build());
        client.expect(PUBREC);
        assertThat(isInJournal("acknowledged with PUBREC")).isTrue();
        client.disconnect();
    }

    private static boolean isInJournal(String text) throws IOException {
        for (var file : journalFiles(home)) {
            if (Files.readString(file, ISO_8859_1).contains(text)) {
                return true;
            }
        }
        return false;
    }

    private static List<Path> journalFiles(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".amq")).toList();
        }
    }

    @Test
    void crashWhileOverwritingRetainedMessageKeepsOldValue(@TempDir Path crashed) throws Exception {
        var publisher = mqtt.connect();
        publisher.publish(message("crash", 1, "old value").retained(true));
        publisher.publish(message("crash", 1, "value that is cut off").retained(true));
        TestEngine.copy(home, crashed);

        assertThat(journalFiles(crashed).stream().filter(file -> eraseFrom(file, "value that is cut off")))
                .hasSize(1);

        try (var recovered = new MqttTestFixture(crashed, xml -> xml)) {
            assertThat(recovered.subscriber("crash").takeAll("crash")).containsExactly("old value");
        }
    }

    /** Zeroes the file from the given text to its end, and returns whether the file contained the text. */
    private static boolean eraseFrom(Path file, String text) {
        try {
            var bytes = Files.readAllBytes(file);
            var position = new String(bytes, ISO_8859_1).indexOf(text);
            if (position >= 0) {
                Arrays.fill(bytes, position, bytes.length, (byte) 0);
                Files.write(file, bytes);
            }
            return position >= 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
