/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.time.Duration;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command-line options of {@code bench standby}. */
final class StandbyOptions {
    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Messages per second that are sent and received (default: 1000)")
    private int rate = 1000;

    @Option(names = "--round-trip", paramLabel = "MS", description = "Round-trip time between the sites (default: 80)")
    private int roundTripMillis = 80;

    @Option(names = "--seconds", paramLabel = "N", description = "Length of each measurement (default: 20)")
    private int seconds = 20;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description = "Load before the first measurement (default: 120)")
    private int warmUpSeconds = 120;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Measurements with and without the standby (default: 3)")
    private int rounds = 3;

    @Mixin
    private LocalClusterOptions clusters = new LocalClusterOptions("1g");

    @Option(names = "--json", description = "Print the report as a JSON object")
    private boolean isJson;

    /** Throws {@link IllegalArgumentException} if an option is invalid. */
    StandbyBenchmark.Settings settings() {
        BenchSettings.checkRange("--rate", rate, 1, 100_000);
        BenchSettings.checkRange("--round-trip", roundTripMillis, 0, 1000);
        BenchSettings.checkRange("--seconds", seconds, 1, 3600);
        BenchSettings.checkRange("--warm-up", warmUpSeconds, 0, 3600);
        BenchSettings.checkRange("--rounds", rounds, 1, 100);
        return new StandbyBenchmark.Settings(
                rate,
                Duration.ofMillis(roundTripMillis),
                Duration.ofSeconds(seconds),
                Duration.ofSeconds(warmUpSeconds),
                rounds,
                clusters.settings());
    }

    boolean isJson() {
        return isJson;
    }
}
