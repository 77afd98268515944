/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.torture.fault.Fault;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Tests which faults the options select, without starting a cluster. */
final class TortureCommandTest {
    private static final Set<String> WITHOUT_PREREQUISITES = Set.of("kill-shard-leader", "heal", "drain", "elastic");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --nodes=3                   | 1 | []
        --shards=4                  | 4 | [kill-shard-leader]
        --nodes=5                   | 4 | [kill-shard-leader, heal, drain]
        --nodes=5 --shards=1        | 1 | []
        --shards=4 --faults=elastic | 4 | [elastic]
        --spread                    | 1 | [kill-shard-leader]
        --spread --nodes=5          | 2 | [kill-shard-leader, heal, drain]
        """)
    void faultsFitTheSizeOfTheCluster(String options, int shards, String faults) throws IOException {
        var settings = settings(directory, options);

        assertThat(settings.shards()).isEqualTo(shards);
        assertThat(settings.faults().stream()
                        .map(Fault::name)
                        .filter(WITHOUT_PREREQUISITES::contains)
                        .toList())
                .hasToString(faults);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --nodes=2                               | --nodes=2, allowed: 3 to 9
        --shards=4 --faults=heal                | --nodes=3, allowed: 4 or more for the fault heal
        --nodes=5 --shards=1 --faults=drain     | --shards=1, allowed: 2 or more for the fault drain
        --faults=elastic                        | --shards=1, allowed: 3 or more for the fault elastic
        --spread --faults=elastic               | --shards=1, allowed: 2 or more for the fault elastic
        --spread --shards=16                    | --shards=16, allowed: 1 to 15
        --shards=2 --faults=owner-outage        | --faults=owner-outage, allowed: owner-outage only with --spread
        --nodes=7 --faults=elastic              | --nodes=7, allowed: at most 6 for the fault elastic
        --shards=4 --faults=elastic,none        | --faults=elastic,none, allowed: elastic only as the single fault
        --shards=4 --faults=elastic --rounds=2  | --faults=elastic, allowed: elastic only as the single fault
        --shards=4 --faults=elastic --minutes=5 | --faults=elastic, allowed: elastic only as the single fault
        """)
    void invalidOptionIsNamed(String options, String error) {
        assertThatThrownBy(() -> settings(directory, options)).hasMessageStartingWith(error);
    }

    static TortureSettings settings(Path directory, String options) throws IOException {
        var command = new TortureCommand(new SecureRandom(), InstantSource.system(), Map.of(), System::nanoTime);
        new CommandLine(command)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .parseArgs((options + " --directory=" + directory.resolve("cluster")).split(" ", -1));
        return command.settings(new PrintWriter(new StringWriter()));
    }
}
