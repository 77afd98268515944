/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq;

import io.quorummq.bench.BenchCommand;
import io.quorummq.cli.CompletionCommand;
import io.quorummq.cli.DemoCommand;
import io.quorummq.cli.HelpCommand;
import io.quorummq.cli.RootCommand;
import io.quorummq.cli.VersionCommand;
import io.quorummq.cli.admin.ConnectionsCommand;
import io.quorummq.cli.admin.CredentialCommand;
import io.quorummq.cli.admin.DefinitionsCommand;
import io.quorummq.cli.admin.TenantCommand;
import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.cluster.ClusterCommand;
import io.quorummq.cli.cluster.ConfigCommand;
import io.quorummq.cli.cluster.PluginsCommand;
import io.quorummq.cli.cluster.ShardCommand;
import io.quorummq.cli.cluster.StatusCommand;
import io.quorummq.cli.instance.BackupCommand;
import io.quorummq.cli.instance.CheckCommand;
import io.quorummq.cli.instance.ClassArchiveCommand;
import io.quorummq.cli.instance.CreateCommand;
import io.quorummq.cli.instance.ImportCommand;
import io.quorummq.cli.instance.RestoreCommand;
import io.quorummq.cli.instance.RunCommand;
import io.quorummq.cli.logging.LoggingSetup;
import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.cli.queue.MessageCommand;
import io.quorummq.cli.queue.QuarantineCommand;
import io.quorummq.cli.queue.QueueCommand;
import io.quorummq.cli.queue.ReceiveCommand;
import io.quorummq.cli.queue.SendCommand;
import io.quorummq.cli.queue.TraceCommand;
import io.quorummq.cli.standby.StandbyCommand;
import io.quorummq.cli.topic.PublishCommand;
import io.quorummq.cli.topic.SubscriptionCommand;
import io.quorummq.cli.topic.TopicCommand;
import io.quorummq.cluster.PeerConnector;
import io.quorummq.cmqclient.LoginOptions;
import io.quorummq.core.thread.Poller;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;

/** The entry point of the program. It registers all commands and dispatches the command line to the selected one. */
public final class Main {
    private static final InstantSource CLOCK = InstantSource.system();
    private static final SecureRandom RANDOM = new SecureRandom();

    private Main() {}

    /** Runs one command and exits the process with its exit code. */
    public static void main(String[] args) {
        LoggingSetup.off();
        System.exit(execute(args));
    }

    static int execute(String... words) {
        // The default writer of picocli does not detect a broken pipe.
        var out = new PrintWriter(System.out, true, System.out.charset());
        return commandLineFor(words).setOut(out).execute(words);
    }

    /** Returns a parser with all commands registered. */
    public static CommandLine commandLine() {
        return RootCommand.commandLine(List.of(), commands());
    }

    /** Returns a parser for the given arguments. It has only the command that they name, and so is quick to create. */
    public static CommandLine commandLineFor(String... words) {
        return RootCommand.commandLine(List.of(words), commands());
    }

    private static Map<String, Supplier<Object>> commands() {
        var all = new LinkedHashMap<String, Supplier<Object>>();
        all.put("run", () -> new RunCommand(CLOCK, RANDOM));
        all.put("create", () -> new CreateCommand(CLOCK, RANDOM));
        all.put("check", CheckCommand::new);
        all.put("status", () -> new StatusCommand(new PeerConnector()));
        all.put("demo", () -> new DemoCommand(CLOCK, RANDOM));
        all.put("queue", () -> new QueueCommand(cmq()));
        all.put("send", () -> new SendCommand(cmq(), System.in));
        all.put("receive", () -> new ReceiveCommand(cmq(), System.out));
        all.put("message", () -> new MessageCommand(cmq()));
        all.put("quarantine", () -> new QuarantineCommand(cmq(), ConfirmationPrompt.ofTerminal()));
        all.put("topic", () -> new TopicCommand(cmq()));
        all.put("tenant", () -> new TenantCommand(cmq()));
        all.put("subscription", () -> new SubscriptionCommand(cmq()));
        all.put("publish", () -> new PublishCommand(cmq(), System.in));
        all.put("trace", () -> new TraceCommand(cmq()));
        all.put("connections", () -> new ConnectionsCommand(cmq()));
        all.put(
                "definitions",
                () -> new DefinitionsCommand(
                        cmq(), new PeerConnector(), System.in, RANDOM, ConfirmationPrompt.ofTerminal()));
        all.put("credential", () -> new CredentialCommand(new PeerConnector(), RANDOM));
        all.put("cluster", () -> new ClusterCommand(new PeerConnector(), CLOCK, RANDOM, Poller.SYSTEM));
        all.put("shard", () -> new ShardCommand(new PeerConnector(), Poller.SYSTEM));
        all.put("config", () -> new ConfigCommand(new PeerConnector(), ConfirmationPrompt.ofTerminal()));
        all.put("plugins", () -> new PluginsCommand(new PeerConnector()));
        if (hasLoadTools()) {
            all.put("bench", () -> new BenchCommand(login(), CLOCK, RANDOM));
        }
        all.put("backup", () -> new BackupCommand(new PeerConnector()));
        all.put("restore", RestoreCommand::new);
        all.put("standby", () -> new StandbyCommand(new PeerConnector(), CLOCK, RANDOM));
        all.put("import", () -> new ImportCommand(CLOCK));
        all.put("class-archive", ClassArchiveCommand::new);
        all.put("completion", CompletionCommand::new);
        all.put("version", VersionCommand::new);
        all.put("help", HelpCommand::new);
        return all;
    }

    /** The module {@code load-tools} is not on the class path of the JUnit extension. */
    private static boolean hasLoadTools() {
        return Main.class.getResource("bench/BenchCommand.class") != null;
    }

    private static CmqCommandSupport cmq() {
        return new CmqCommandSupport(System.getenv(), workingDirectory(), CLOCK, RANDOM);
    }

    private static LoginOptions login() {
        return new LoginOptions(System.getenv(), workingDirectory());
    }

    private static Path workingDirectory() {
        return Path.of("").toAbsolutePath();
    }
}
