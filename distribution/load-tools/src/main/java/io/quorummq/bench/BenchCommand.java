/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.LoginOptions;
import io.quorummq.core.credential.CredentialException;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The {@code bench} command, which generates load on one or more brokers and reports throughput, latency and CPU usage.
 */
@Command(
        name = "bench",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Generate load on one or more brokers over CMQ, Core or AMQP, and report throughput,"
                    + " latency and CPU usage.",
            "Exits with code 1 if a message was lost, duplicated or delivered early, or if any" + " operation failed."
        })
public final class BenchCommand implements Callable<Integer> {
    private static final int FAILED = 1;
    private static final int ROUNDS_MAX = 1000;
    private static final int SEEDS = 1_000_000;
    private static final Duration SETTLE = Duration.ofSeconds(5);

    private final InstantSource clock;
    private final RandomGenerator random;

    @Mixin
    private TargetOptions targetOptions;

    @Mixin
    private NodeOptions nodes = new NodeOptions();

    @Mixin
    private BenchOptions load = new BenchOptions();

    @Mixin
    private DelayOptions delays = new DelayOptions();

    @Mixin
    private TopicOptions topics = new TopicOptions();

    @Mixin
    private ServerOptions servers = new ServerOptions();

    @Option(names = "--rounds", paramLabel = "N", defaultValue = "1", description = "Rounds per target (default: 1)")
    private int rounds;

    @Option(
            names = "--idle-polls",
            paramLabel = "N",
            description = "CMQ only: instead of generating load, keep N receive requests waiting on an empty queue"
                    + " and report the server's memory and thread usage")
    private @Nullable Integer idlePolls;

    @Option(names = "--json", description = "Print the report as a JSON object")
    private boolean json;

    @Spec
    @SuppressWarnings("NullAway.Init") // Injected by picocli before the command runs.
    private CommandSpec spec;

    /**
     * Creates the command. The login is the default for every target; the clock and the random source are used for
     * request signatures and run IDs.
     */
    public BenchCommand(LoginOptions login, InstantSource clock, RandomGenerator random) {
        this.targetOptions = new TargetOptions(login);
        this.clock = clock;
        this.random = random;
    }

    @Override
    public Integer call() throws Exception {
        try {
            var targets = targetOptions.targets();
            nodes.check(targets);
            for (var target : targets) {
                servers.probe(target);
            }
            if (idlePolls != null) {
                return idlePolls(targets, idlePolls);
            }
            var settings = load.settings();
            if (rounds < 1 || rounds > ROUNDS_MAX) {
                throw new IllegalArgumentException("--rounds=" + rounds + ", allowed: 1 to " + ROUNDS_MAX);
            }
            topics.check(targets, settings);
            delays.check(targets);
            long seed = delays.seed(random.nextInt(SEEDS));
            for (var target : targets) {
                var isDelayed = delays.delays(target, settings, seed).range().isPresent();
                load.pattern().check(target, settings, isDelayed);
                if (isDelayed && topics.subscriptions(target).isPresent()) {
                    throw new IllegalArgumentException(
                            "--delay is supported only for queues and cannot be combined with --subscriptions");
                }
            }
            return load(targets, settings, seed);
        } catch (IllegalArgumentException | CredentialException | IOException e) {
            throw new ParameterException(spec.commandLine(), FailureFormatter.text(e), e);
        }
    }

    private int load(List<BenchTarget> targets, BenchSettings settings, long seed) throws IOException {
        var results = new ArrayList<RoundResult>();
        var turns = new ArrayList<>(targets);
        var failed = false;
        for (int round = 1; round <= rounds && !failed; round++) {
            for (var target : turns) {
                try {
                    results.add(round(nodes.resolve(target, this::progress), round, settings, seed));
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    failed = reportFailure(target, e);
                } catch (Exception e) {
                    failed = reportFailure(target, e);
                }
                if (failed) {
                    break;
                }
            }
            // Reverse the order each round, so that drift in the machine's performance favors no target.
            Collections.reverse(turns);
        }
        var clean = !failed && results.stream().allMatch(RoundResult::isClean);
        print(results, clean);
        return clean ? 0 : FAILED;
    }

    private RoundResult round(BenchTarget target, int number, BenchSettings settings, long seed) throws Exception {
        var measured = new RoundContext(
                settings,
                load.pattern(),
                delays.delays(target, settings, seed),
                NanoClock.SYSTEM,
                clock,
                random.nextInt());
        return new BenchRound(target, number, measured, servers.probe(target), this::progress)
                .run(workers(target, measured));
    }

    private BenchWorkerFactory workers(BenchTarget target, RoundContext round) {
        if (target.protocol() == BenchTarget.Protocol.CMQ) {
            return new CmqWorkerFactory(
                    target, round, client -> outlet(client, target, round.settings()), clock, random);
        }
        return round.pattern() == BenchPattern.QUEUE
                ? new JmsWorkerFactory(target, round)
                : new JmsPatternWorkerFactory(target, round, line -> progress(target(target) + ": " + line));
    }

    private CmqBenchDestination outlet(CmqClient client, BenchTarget target, BenchSettings settings) {
        var subscriptions = topics.subscriptions(target);
        return subscriptions.isPresent()
                ? new CmqTopicDestination(client, topics.topic(), subscriptions.getAsInt())
                : new CmqQueueDestination(client, settings);
    }

    private int idlePolls(List<BenchTarget> targets, int polls) throws IOException {
        var target = targets.get(0);
        if (targets.size() > 1
                || target.protocol() != BenchTarget.Protocol.CMQ
                || target.login().isEmpty()
                || polls < 1) {
            throw new IllegalArgumentException(
                    "--idle-polls=" + polls + ", allowed: 1 or more, with a single CMQ endpoint and a credential");
        }
        try {
            var outcome = new IdlePollBenchmark(
                            target,
                            polls,
                            load.queue() + "-idle",
                            servers.probe(target).pids(),
                            SETTLE,
                            NanoClock.SYSTEM)
                    .run(clock, random);
            var out = spec.commandLine().getOut();
            if (json) {
                outcome.printJson(out);
            } else {
                outcome.print(out);
            }
            return outcome.isClean() ? 0 : FAILED;
        } catch (RuntimeException e) {
            reportFailure(target, e);
            return FAILED;
        }
    }

    private void print(List<RoundResult> results, boolean clean) throws IOException {
        var out = spec.commandLine().getOut();
        if (json) {
            new JsonReport(out).print(results, clean);
        } else if (!results.isEmpty()) {
            new TextReport(out).print(results);
        }
        for (var result : results) {
            if (!result.isClean()) {
                progress(target(result.target()) + ", round " + result.round() + ": " + describeFailures(result));
            }
        }
    }

    static String describeFailures(RoundResult result) {
        var reasons = new ArrayList<String>();
        if (result.drained() && result.missing() > 0) {
            reasons.add(result.missing() + " of " + result.confirmed() + " confirmed messages were never received");
        }
        if (result.duplicates() > 0) {
            reasons.add(result.duplicates() + " messages were received more than once");
        }
        if (result.lateness().early() > 0) {
            reasons.add(result.lateness().early() + " messages were received before they were due, by up to "
                    + result.lateness().earliestMicros() / 1000 + " ms");
        }
        result.failures().forEach((text, times) -> reasons.add(times + " times: " + text));
        return String.join("; ", reasons);
    }

    private boolean reportFailure(BenchTarget target, Throwable failure) {
        progress(target(target) + ": " + FailureFormatter.text(failure));
        return true;
    }

    private static String target(BenchTarget target) {
        return "target " + target.name() + " (" + target.maskedUri() + ")";
    }

    private void progress(String line) {
        var err = spec.commandLine().getErr();
        err.println(line);
        err.flush();
    }
}
