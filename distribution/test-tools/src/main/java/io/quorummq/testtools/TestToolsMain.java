/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.testtools;

import io.quorummq.bench.ScenarioCommand;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.torture.TortureCommand;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** The entry point of {@code quorummq-test}. */
@Command(
        name = "quorummq-test",
        description = "Test a QuorumMQ installation on nodes that are started on this machine.",
        footer = "%nQUORUMMQ_INSTALLATION names the installation (default: the one that this checkout has built).")
public final class TestToolsMain {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help message and exit.")
    boolean isHelpRequested;

    private TestToolsMain() {}

    /** Runs one command and exits the process with its exit code. */
    public static void main(String[] args) {
        Logger.getLogger("").setLevel(Level.OFF);
        System.exit(commandLine().execute(args));
    }

    /** Returns a parser with all commands registered. */
    public static CommandLine commandLine() {
        var clock = InstantSource.system();
        var random = new SecureRandom();
        return new CommandLine(new TestToolsMain())
                .addSubcommand(new TortureCommand(random, clock, System.getenv(), System::nanoTime))
                .addSubcommand(new ScenarioCommand(clock, random))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler(TestToolsMain::report);
    }

    private static int report(Exception thrown, CommandLine command, ParseResult parsed) {
        command.getErr().println("quorummq-test: " + FutureFailure.text(thrown));
        if (System.getenv("QUORUMMQ_DEBUG") != null) {
            thrown.printStackTrace(command.getErr());
        }
        return ExitCode.SOFTWARE;
    }
}
