/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.reference;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.Main;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the generated sections in {@code docs/reference} match the code, or rewrites them on request. */
final class ReferencePagesTest {
    @Test
    void commandsPageIsUpToDate() throws IOException {
        new ReferencePage("commands.md").verifyOrUpdate(new CommandReference(Main.commandLine()).sections());
    }

    @Test
    void configurationPageIsUpToDate() throws IOException {
        new ReferencePage("configuration.md").verifyOrUpdate(ConfigurationReference.sections());
    }

    @Test
    void routesPageIsUpToDate() throws IOException {
        new ReferencePage("rest-api.md").verifyOrUpdate(new RouteReference().sections());
    }

    @Test
    void metricsPageIsUpToDate(@TempDir Path directory) throws Exception {
        var page = new ReferencePage("metrics.md");
        page.verifyOrUpdate(MetricReference.sections(MetricSources.scrape(directory)));

        var text = page.read();
        assertThat(MetricSources.namesInSourceCode())
                .isNotEmpty()
                .filteredOn(name -> !text.matches("(?s).*`" + name + "(_seconds|_total)?`.*"))
                .as("Undocumented metrics. Make the node in MetricSources report them, or describe them by hand")
                .isEmpty();
    }
}
