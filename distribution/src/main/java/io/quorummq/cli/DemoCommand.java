/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import io.quorummq.cli.logging.LogFormat;
import io.quorummq.cli.logging.LoggingSetup;
import io.quorummq.cli.option.VersionProvider;
import io.quorummq.cli.output.CliCommand;
import io.quorummq.demo.ClusterDemoRun;
import io.quorummq.demo.DemoRun;
import java.io.PrintWriter;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code demo} command, which demonstrates the broker in a single run that needs no setup and leaves no files
 * behind.
 */
@Command(
        name = "demo",
        description = "Run a demo: three nodes, one queue shared by CMQ HTTP, JMS and AMQP clients, and a"
                + " leader failover.",
        mixinStandardHelpOptions = true,
        versionProvider = VersionProvider.class)
public final class DemoCommand extends CliCommand implements Callable<Integer> {
    private final InstantSource clock;
    private final SecureRandom random;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of nodes; 3 (default): a cluster of three processes whose leader is killed; 1: a"
                    + " single node")
    private int nodes;

    @Option(names = "--log", description = "Show the nodes' logs in addition to the demo's output")
    private boolean isLogShown;

    /** Creates the command with the given clock and the random source for its secrets. */
    public DemoCommand(InstantSource clock, SecureRandom random) {
        this.clock = clock;
        this.random = random;
    }

    @Override
    public Integer call() throws Exception {
        var out = spec.commandLine().getOut();
        switch (nodes) {
            case 1 -> runOneNode(out);
            case 3 -> new ClusterDemoRun(out, clock, System::nanoTime, random).run(isLogShown);
            default -> throw usageError("--nodes=" + nodes + ", allowed: 1 or 3");
        }
        return 0;
    }

    private void runOneNode(PrintWriter out) throws Exception {
        new DemoRun(out, clock, System::nanoTime, random).run(home -> {
            System.setProperty("quorummq.log.console", isLogShown ? "INFO" : "OFF");
            LoggingSetup.configure(home, LogFormat.TEXT);
        });
    }
}
