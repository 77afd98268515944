/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import java.io.IOException;
import java.time.InstantSource;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The {@code bench} command of the test tools, whose subcommands start their own clusters. */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        description = "Measure a scenario on nodes that are started on this machine.")
public final class ScenarioCommand {
    private static final int FAILED = 1;

    private final InstantSource clock;
    private final RandomGenerator random;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    public ScenarioCommand(InstantSource clock, RandomGenerator random) {
        this.clock = clock;
        this.random = random;
    }

    @Command(
            name = "scale",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = {
                "Measure how throughput grows with shards and nodes. Starts two clusters on this machine, gives every node the same CPU quota, and puts the same load on both in turns.",
                "Exits with code 1 if a message was lost or duplicated, if any operation failed, or if no round was limited by the quota alone."
            })
    int scale(@Mixin ScaleOptions options) throws Exception {
        var settings = settingsOf("scale", options::settings);
        var report = new ScaleBenchmark(settings, clock, random, this::progress).run();
        printReport(report, options.isJson());
        return report.isConclusive() ? 0 : FAILED;
    }

    @Command(
            name = "split",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = {
                "Measure how long a shard split pauses producers, and how long a failover of the same shard does. Starts three nodes on this machine and builds a backlog in the tenant that moves.",
                "Exits with code 1 if the split fails or the backlog has changed."
            })
    int split(@Mixin SplitOptions options) throws Exception {
        var settings = settingsOf("split", options::settings);
        var report = new SplitBenchmark(settings, clock, random, this::progress).run();
        printReport(report, options.isJson());
        return report.isClean() ? 0 : FAILED;
    }

    @Command(
            name = "standby",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = {
                "Measure the lag of a standby site, and what it costs the primary. Starts two sites of three nodes on this machine with a delay between them, and runs a steady load with and without the standby in turns. Needs root."
            })
    int standby(@Mixin StandbyOptions options) throws Exception {
        var settings = settingsOf("standby", options::settings);
        printReport(new StandbyBenchmark(settings, clock, this::progress).run(), options.isJson());
        return 0;
    }

    @Command(
            name = "queues",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = {
                "Measure a tenant with more queues than one shard should hold. Starts three nodes on this machine, splits the tenant, creates the queues, and lists and uses them before and after a node is killed.",
                "Exits with code 1 if a queue or a message is missing."
            })
    int queues(@Mixin QueuesOptions options) throws Exception {
        var settings = settingsOf("queues", options::settings);
        var report = new QueuesBenchmark(settings, this::progress).run();
        printReport(report, options.isJson());
        return 0;
    }

    @Command(
            name = "failover",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = {
                "Measure how the outage after a leader is killed depends on the stored data. Starts three nodes on this machine for each of three cases: no data, many idle queues, and a backlog.",
                "Exits with code 1 if a queue is missing, or if a message of the backlog was lost or duplicated."
            })
    int failover(@Mixin FailoverOptions options) throws Exception {
        var settings = settingsOf("failover", options::settings);
        var report = new FailoverBenchmark(settings, clock, random, this::progress).run();
        printReport(report, options.isJson());
        return report.isClean() ? 0 : FAILED;
    }

    @Command(
            name = "backlog",
            mixinStandardHelpOptions = true,
            sortOptions = false,
            description = {
                "Measure how heap, send latency and restart time depend on the size of a backlog. Starts one node on this machine, fills one queue in steps, kills and restarts the node at each step, and drains the queue.",
                "Exits with code 1 if the node counts the backlog wrongly, or if a message was lost or duplicated."
            })
    int backlog(@Mixin BacklogBenchOptions options) throws Exception {
        var settings = settingsOf("backlog", options::settings);
        var report = new BacklogBenchmark(settings, clock, random, this::progress).run();
        printReport(report, options.isJson());
        return report.isClean() ? 0 : FAILED;
    }

    /** Returns the settings of a subcommand, and reports an invalid option as a usage error. */
    private <T> T settingsOf(String subcommand, Supplier<T> settings) {
        try {
            return settings.get();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(
                    Objects.requireNonNull(spec.subcommands().get(subcommand)), e.getMessage(), e);
        }
    }

    private void printReport(ClusterReport report, boolean isJson) throws IOException {
        if (isJson) {
            report.printJson(spec.commandLine().getOut());
        } else {
            report.print(spec.commandLine().getOut());
        }
    }

    private void progress(String line) {
        spec.commandLine().getErr().println(line);
    }
}
