/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cli.admin.ConnectionsCommand;
import io.quorummq.cli.admin.CredentialCommand;
import io.quorummq.cli.admin.DefinitionsCommand;
import io.quorummq.cli.admin.TenantCommand;
import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.cluster.ClusterCommand;
import io.quorummq.cli.cluster.ConfigCommand;
import io.quorummq.cli.output.ConfirmationPrompt;
import io.quorummq.cli.output.Terminal;
import io.quorummq.cli.queue.MessageCommand;
import io.quorummq.cli.queue.QuarantineCommand;
import io.quorummq.cli.queue.QueueCommand;
import io.quorummq.cli.queue.ReceiveCommand;
import io.quorummq.cli.queue.SendCommand;
import io.quorummq.cli.topic.PublishCommand;
import io.quorummq.cli.topic.SubscriptionCommand;
import io.quorummq.cli.topic.TopicCommand;
import io.quorummq.cluster.PeerConnector;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.config.Port;
import io.quorummq.core.json.Json;
import io.quorummq.core.thread.Poller;
import io.quorummq.localcluster.NodeCommandResult;
import io.quorummq.queues.TestNode;
import jakarta.jms.JMSContext;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;

/** Runs CLI commands against a node in this process. */
record CliRunner(TestNode node, Terminal terminal, ConfirmationPrompt consent, byte[] input) {
    /** Creates a runner that behaves like a script: output is piped, and prompts are not answered. */
    CliRunner(TestNode node) {
        this(node, new Terminal(false, Poller.SYSTEM), question -> Optional.empty(), new byte[0]);
    }

    CliRunner atTerminal(boolean answer) {
        return new CliRunner(node, new Terminal(true, terminal.poller()), question -> Optional.of(answer), input);
    }

    /** Returns a copy that runs the given action the first time a command waits. */
    CliRunner onFirstWait(Runnable event) {
        var isDone = new AtomicBoolean();
        Poller.Sleeper pause = time -> {
            if (!isDone.getAndSet(true)) {
                event.run();
            }
            terminal.poller().sleep(time);
        };
        return new CliRunner(
                node, new Terminal(terminal.isPresent(), new Poller(System::nanoTime, pause)), consent, input);
    }

    CliRunner withInput(String text) {
        return withInput(text.getBytes(UTF_8));
    }

    CliRunner withInput(byte[] bytes) {
        return new CliRunner(node, terminal, consent, bytes);
    }

    /**
     * Runs a command line, which is split at spaces.
     *
     * @param quoted additional arguments, which may contain spaces
     */
    NodeCommandResult run(String words, String... quoted) {
        return run(OutputStream.nullOutputStream(), words, quoted);
    }

    /** Runs a command line that may write bytes to standard output. */
    NodeCommandResult run(OutputStream bytes, String words, String... quoted) {
        var out = new StringWriter();
        var err = new StringWriter();
        var random = new SecureRandom();
        var in = new ByteArrayInputStream(input);
        var home = node.home().directory();
        var commands = new CmqCommandSupport(Map.of(), home, node, random, terminal);
        var all = Stream.of(words.split(" "), quoted, new String[] {"--home=" + home})
                .flatMap(Stream::of)
                .toList();
        var known = new HashMap<String, Supplier<Object>>();
        known.put("queue", () -> new QueueCommand(commands, consent));
        known.put("send", () -> new SendCommand(commands, in));
        known.put("receive", () -> new ReceiveCommand(commands, new PrintStream(bytes)));
        known.put("message", () -> new MessageCommand(commands));
        known.put("publish", () -> new PublishCommand(commands, in));
        known.put("quarantine", () -> new QuarantineCommand(commands, consent));
        known.put("topic", () -> new TopicCommand(commands));
        known.put("subscription", () -> new SubscriptionCommand(commands, consent));
        known.put("connections", () -> new ConnectionsCommand(commands));
        known.put("tenant", () -> new TenantCommand(commands));
        known.put("credential", () -> new CredentialCommand(new PeerConnector(), random));
        known.put("definitions", () -> new DefinitionsCommand(commands, new PeerConnector(), in, random, consent));
        known.put("config", () -> new ConfigCommand(new PeerConnector(), consent));
        known.put("cluster", () -> new ClusterCommand(new PeerConnector(), node, random, terminal.poller()));
        var line = RootCommand.commandLine(all, known);
        var code =
                line.setOut(new PrintWriter(out)).setErr(new PrintWriter(err)).execute(all.toArray(String[]::new));
        return new NodeCommandResult(code, out.toString(), err.toString());
    }

    /** Runs a command that must succeed and returns its output. */
    String out(String words, String... quoted) {
        return runExpecting(0, words, quoted).out().strip();
    }

    NodeCommandResult runExpecting(int code, String words, String... quoted) {
        var outcome = run(words, quoted);
        assertThat(outcome.exitCode()).as("%s: %s", words, outcome).isEqualTo(code);
        return outcome;
    }

    /** Runs a command with {@code --json} and returns the last array that it prints. */
    List<ResponseRow> rows(String words, String... quoted) {
        var lines = out(words + " --json", quoted);
        return new ResponseRow(
                        Json.parse(("{\"rows\":" + lines.substring(lines.lastIndexOf('\n') + 1) + "}").getBytes(UTF_8)))
                .rows("rows");
    }

    JMSContext jms(int mode) {
        return new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port(Port.CORE))
                .createContext(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey(), mode);
    }
}
