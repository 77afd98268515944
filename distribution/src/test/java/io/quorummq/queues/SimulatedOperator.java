/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cli.RootCommand;
import io.quorummq.cli.admin.ConnectionsCommand;
import io.quorummq.cli.admin.CredentialCommand;
import io.quorummq.cli.admin.DefinitionsCommand;
import io.quorummq.cli.admin.TenantCommand;
import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.cluster.ClusterCommand;
import io.quorummq.cli.cluster.ConfigCommand;
import io.quorummq.cli.cluster.ShardCommand;
import io.quorummq.cli.instance.BackupCommand;
import io.quorummq.cli.queue.MessageCommand;
import io.quorummq.cli.queue.QuarantineCommand;
import io.quorummq.cli.queue.QueueCommand;
import io.quorummq.cli.queue.ReceiveCommand;
import io.quorummq.cli.queue.SendCommand;
import io.quorummq.cli.queue.TraceCommand;
import io.quorummq.cli.topic.PublishCommand;
import io.quorummq.cli.topic.SubscriptionCommand;
import io.quorummq.cli.topic.TopicCommand;
import io.quorummq.cluster.PeerConnector;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.core.thread.Poller;
import io.quorummq.queues.MatrixAction.ExpectedOutcome;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Simulates an operator who runs commands and calls the CMQ API. Not thread-safe. */
final class SimulatedOperator {
    /** Limits concurrent moves, because a leader runs only a limited number at once. */
    private static final Semaphore MOVES = new Semaphore(8);

    private final TestNode node;
    private final CmqClient cmq;
    private final SecureRandom random = new SecureRandom();
    private final StringWriter err = new StringWriter();
    /** The parsers by command and subcommand, because creating one takes longer than most commands. */
    private final Map<List<String>, CommandLine> parsers = new HashMap<>();
    /** The receipt handles of the last receive, keyed by parameter name. */
    private Map<String, String> handles = Map.of();

    SimulatedOperator(TestNode node, CmqClient cmq) {
        this.node = node;
        this.cmq = cmq;
    }

    private CommandLine parser(List<String> words) {
        var all = new HashMap<String, Supplier<Object>>();
        all.put("queue", () -> new QueueCommand(commands()));
        all.put("send", () -> new SendCommand(commands(), InputStream.nullInputStream()));
        all.put("receive", () -> new ReceiveCommand(commands(), new PrintStream(OutputStream.nullOutputStream())));
        all.put("message", () -> new MessageCommand(commands()));
        all.put("quarantine", () -> new QuarantineCommand(commands(), question -> Optional.empty()));
        all.put("topic", () -> new TopicCommand(commands()));
        all.put("trace", () -> new TraceCommand(commands()));
        all.put("tenant", () -> new TenantCommand(commands()));
        all.put("shard", () -> new ShardCommand(new PeerConnector(), Poller.SYSTEM));
        all.put("connections", () -> new ConnectionsCommand(commands()));
        all.put(
                "definitions",
                () -> new DefinitionsCommand(
                        commands(),
                        new PeerConnector(),
                        InputStream.nullInputStream(),
                        random,
                        question -> Optional.empty()));
        all.put("subscription", () -> new SubscriptionCommand(commands()));
        all.put("publish", () -> new PublishCommand(commands(), InputStream.nullInputStream()));
        all.put("credential", () -> new CredentialCommand(new PeerConnector(), random));
        all.put("cluster", () -> new ClusterCommand(new PeerConnector(), node, random, Poller.SYSTEM));
        all.put("config", () -> new ConfigCommand(new PeerConnector(), question -> Optional.empty()));
        all.put("backup", () -> new BackupCommand(new PeerConnector()));
        return RootCommand.commandLine(words, all)
                .setOut(new PrintWriter(new StringWriter()))
                .setErr(new PrintWriter(err, true));
    }

    private CmqCommandSupport commands() {
        return new CmqCommandSupport(Map.of(), node.home().directory(), node, random);
    }

    /** Performs the action's steps, and fails if a step has an unexpected outcome. */
    void perform(MatrixAction action, String name) {
        var permits = action.steps().stream().anyMatch(step -> step.words().matches("queue (move|purge) .*")) ? 1 : 0;
        MOVES.acquireUninterruptibly(permits);
        try {
            performSteps(action, name);
        } finally {
            MOVES.release(permits);
        }
    }

    private void performSteps(MatrixAction action, String name) {
        for (var step : action.steps()) {
            var words = List.of(step.on(name).split(" "));
            var said = step.isCmqAction() ? call(words) : runCommand(words);
            if (step.end() != ExpectedOutcome.EITHER) {
                assertThat(said.isEmpty() ? ExpectedOutcome.DONE : ExpectedOutcome.REFUSED)
                        .as(() -> step.on(name) + ": " + said)
                        .isEqualTo(step.end());
            }
        }
    }

    /** Runs a command and returns its exit code and stderr, or an empty string on success. */
    String runCommand(List<String> words) {
        err.getBuffer().setLength(0);
        var line = parsers.computeIfAbsent(words.stream().limit(2).toList(), this::parser);
        var code = line.execute(Stream.concat(
                        words.stream(),
                        Stream.of("--home", node.home().directory().toString()))
                .toArray(String[]::new));
        return code == 0 ? "" : "exit code " + code + ", " + err;
    }

    /** Calls a CMQ action and returns the error, or an empty string on success. */
    private String call(List<String> words) {
        var parameters = new HashMap<String, String>();
        for (var word : words.subList(1, words.size())) {
            var equals = word.indexOf('=');
            if (equals < 0) {
                parameters.putAll(handles);
            } else {
                parameters.put(word.substring(0, equals), word.substring(equals + 1));
            }
        }
        try {
            var reply = cmq.call(words.get(0), parameters).join();
            if (words.get(0).endsWith("ReceiveMessage")) {
                handles = handles(reply.text("receiptHandle"), reply.objects("msgInfoList"));
            }
            return "";
        } catch (CompletionException e) {
            if (e.getCause() instanceof CmqErrorResponseException refusal) {
                return refusal.toString();
            }
            throw e;
        }
    }

    private static Map<String, String> handles(String single, List<Map<String, Object>> messages) {
        var handles = new HashMap<String, String>();
        if (!single.isEmpty()) {
            handles.put("receiptHandle", single);
        }
        for (var message : messages) {
            handles.put("receiptHandle." + (handles.size() + 1), String.valueOf(message.get("receiptHandle")));
        }
        return handles;
    }
}
