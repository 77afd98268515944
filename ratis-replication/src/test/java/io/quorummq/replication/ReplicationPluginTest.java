/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("sets a system property")
final class ReplicationPluginTest {
    private static final String PROPERTY = "quorummq.relay.port";

    @Test
    void relayPortOptionAppliesToAFileWithoutThatKey(@TempDir Path directory) throws IOException {
        var file = Files.writeString(directory.resolve("broker.xml"), """
                <configuration><core xmlns="urn:activemq:core"><broker-plugins>
                  <broker-plugin class-name="io.quorummq.replication.ReplicationPlugin"/>
                </broker-plugins></core></configuration>
                """);
        System.setProperty(PROPERTY, "7600");
        try {
            var properties = ReplicationPlugin.propertiesIn(BrokerConfiguration.read(file, directory));

            assertThat(ReplicationSettings.of(properties, 1L << 30).relayPort()).hasValue(7600);
        } finally {
            System.clearProperty(PROPERTY);
        }
    }
}
