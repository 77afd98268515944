/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.Main;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests which parts of the product the extension contains. The tests of this module have the same ones. */
final class DependenciesTest {
    @Test
    void brokerClassPathContainsTheBrokerButNoLoadTool() throws IOException {
        var names = BrokerClassPath.create().stream()
                .map(entry -> entry.getFileName().toString())
                .toList();

        assertThat(names).anyMatch(name -> name.startsWith("ratis-replication-"));
        assertThat(names).noneMatch(name -> name.startsWith("load-tools-") || name.startsWith("junit-"));
    }

    @Test
    void commandLineWorksWithoutLoadTools() {
        assertThat(Main.commandLine().getSubcommands()).containsKey("run").doesNotContainKey("bench");
    }
}
