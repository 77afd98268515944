/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cluster.Json;
import io.quorummq.cluster.PeerConnector;
import io.quorummq.cmqclient.Row;
import io.quorummq.config.Port;
import io.quorummq.queues.TestNode;
import io.quorummq.replication.identity.Pause;
import io.quorummq.torture.cluster.Outcome;
import jakarta.jms.JMSContext;
import java.io.ByteArrayInputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;

/** Types commands at a node of this process. */
record Shell(TestNode node, Terminal terminal, Consent consent, String input) {
    /** As a script: into a pipe, and nobody answers. */
    Shell(TestNode node) {
        this(node, new Terminal(false, Pause.real()), question -> Optional.empty(), "");
    }

    Shell atTerminal(boolean answer) {
        return new Shell(node, new Terminal(true, terminal.pause()), question -> Optional.of(answer), input);
    }

    /** Has this happen when a command first waits. */
    Shell meanwhile(Runnable event) {
        var isDone = new AtomicBoolean();
        Pause pause = time -> {
            if (!isDone.getAndSet(true)) {
                event.run();
            }
            terminal.pause().of(time);
        };
        return new Shell(node, new Terminal(terminal.isPresent(), pause), consent, input);
    }

    Shell reading(String text) {
        return new Shell(node, terminal, consent, text);
    }

    /** @param quoted further words, which may have blanks */
    Outcome run(String words, String... quoted) {
        var out = new StringWriter();
        var err = new StringWriter();
        var random = new SecureRandom();
        var in = new ByteArrayInputStream(input.getBytes(UTF_8));
        var home = node.home().directory();
        var commands = new CmqCommands(Map.of(), home, node, random, terminal);
        var all = Stream.of(words.split(" "), quoted, new String[] {"--home=" + home})
                .flatMap(Stream::of)
                .toList();
        var line = QuorumMq.commandLine(
                all,
                Map.of(
                        "queue",
                        () -> new QueueCommand(commands, consent),
                        "send",
                        () -> new SendCommand(commands, in),
                        "topic",
                        () -> new TopicCommand(commands),
                        "subscription",
                        () -> new SubscriptionCommand(commands),
                        "connections",
                        () -> new ConnectionsCommand(commands),
                        "credential",
                        () -> new CredentialCommand(new PeerConnector(), random),
                        "definitions",
                        () -> new DefinitionsCommand(commands, new PeerConnector(), in, random)));
        var code =
                line.setOut(new PrintWriter(out)).setErr(new PrintWriter(err)).execute(all.toArray(String[]::new));
        return new Outcome(code, out.toString(), err.toString());
    }

    /** The output of a command that has to succeed. */
    String out(String words, String... quoted) {
        return ended(0, words, quoted).out().strip();
    }

    Outcome ended(int code, String words, String... quoted) {
        var outcome = run(words, quoted);
        assertThat(outcome.exitCode()).as("%s: %s", words, outcome).isEqualTo(code);
        return outcome;
    }

    /** The last array that a command prints with {@code --json}. */
    List<Row> rows(String words, String... quoted) {
        var lines = out(words + " --json", quoted);
        return new Row(Json.parse(("{\"rows\":" + lines.substring(lines.lastIndexOf('\n') + 1) + "}").getBytes(UTF_8)))
                .rows("rows");
    }

    JMSContext jms(int mode) {
        return new ActiveMQConnectionFactory("tcp://127.0.0.1:" + node.port(Port.CORE))
                .createContext(TestNode.CREDENTIAL.secretId(), TestNode.CREDENTIAL.secretKey(), mode);
    }
}
