/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeaderWarmupTest {
    @TempDir
    private Path directory;

    @Test
    void warmsUpOnScratchFilesUntilNoLongerWanted() throws Exception {
        var configuration = BrokerConfiguration.read(Path.of("..", "..", "etc", "broker.xml"), directory);
        var warmup = new LeaderWarmup(directory, configuration, InstantSource.system(), new SecureRandom(), 2);
        var asked = new AtomicInteger();

        assertThat(warmup.play(directory.resolve("scratch"), () -> asked.getAndIncrement() < 2))
                .isEqualTo(1);
        assertThat(warmup.play(directory.resolve("again"), () -> true)).isEqualTo(2);
    }
}
