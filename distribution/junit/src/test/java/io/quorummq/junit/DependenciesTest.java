/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.Main;
import org.junit.jupiter.api.Test;

/** Tests what the extension adds to an application's class path, which the tests of this module share. */
final class DependenciesTest {
    @Test
    void classPathContainsNoLoadTool() {
        var loader = QuorumMqBroker.class.getClassLoader();

        assertThat(loader.getResource("io/quorummq/localcluster/package-info.class"))
                .isNotNull();
        assertThat(loader.getResource("io/quorummq/bench/package-info.class")).isNull();
        assertThat(loader.getResource("io/quorummq/torture/package-info.class")).isNull();
    }

    @Test
    void commandLineWorksWithoutLoadTools() {
        assertThat(Main.commandLine().getSubcommands()).containsKey("run").doesNotContainKeys("bench", "torture");
    }
}
