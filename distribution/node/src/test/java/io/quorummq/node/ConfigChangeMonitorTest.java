/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.InstanceDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConfigChangeMonitorTest {
    private static final String FILE = "<configuration><core xmlns=\"urn:activemq:core\">%s</core></configuration>";

    @TempDir
    private Path directory;

    private InstanceDirectory home;
    private ConfigChangeMonitor watch;

    @BeforeEach
    void makeHome() throws IOException {
        home = InstanceDirectory.at(directory);
        Files.createDirectories(home.etc());
        write("");
        watch = new ConfigChangeMonitor(home, List.of(), () -> false);
    }

    private void write(String elements) throws IOException {
        Files.writeString(home.brokerXml(), FILE.formatted(elements));
    }

    @Test
    void logsChangeOnceAfterFileStopsChanging() throws IOException {
        assertThat(watch.check()).isEmpty();
        write("<name>half</name>");
        assertThat(watch.check()).isEmpty();
        write("<name>whole</name>");
        assertThat(watch.check()).isEmpty();

        assertThat(watch.check())
                .hasValueSatisfying(words -> assertThat(words)
                        .startsWith(home.brokerXml().toString())
                        .endsWith("takes effect at the next start of this node"));
        assertThat(watch.check()).isEmpty();
    }

    @Test
    void reportsChangeThatWouldPreventStartup() throws IOException {
        write("<name>a</name>\n<max-disk-usage>900</max-disk-usage>");
        watch.check();

        assertThat(watch.check())
                .hasValueSatisfying(words -> assertThat(words)
                        .contains("which would fail: " + home.brokerXml() + " line 2", "max-disk-usage"));

        write("");
        watch.check();
        assertThat(watch.check())
                .hasValueSatisfying(words ->
                        assertThat(words).endsWith("again matches the configuration that this node is running with"));
    }
}
