/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.InstallationDirectory;
import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import io.quorummq.upgrade.OldRelease;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs generated combinations of features on one shard and on a spread tenant, and compares both with the model.
 * {@code distribution/src/test/README.md} describes its system properties.
 */
@LongGroup.Seeds
final class CombinationsIT {
    private static final Logger LOG = LoggerFactory.getLogger(CombinationsIT.class);
    private static final String PROPERTY = "quorummq.test.model.";

    private final AtomicInteger clusters = new AtomicInteger();

    @TempDir
    private Path directory;

    private InstallationDirectory installation;

    @Test
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    void consumersGetWhatTheManualPromises() throws Exception {
        installation = Boolean.getBoolean(PROPERTY + "release")
                ? OldRelease.assemble(directory.resolve("release"))
                : OldRelease.currentInstallation();
        var minutes = Integer.getInteger(PROPERTY + "minutes");
        var end = Instant.now().plus(Duration.ofMinutes(minutes == null ? 0 : minutes));
        var first = Integer.getInteger(PROPERTY + "round", 0);
        var focus = Stream.ofNullable(System.getProperty(PROPERTY + "features"))
                .flatMap(names -> Stream.of(names.split(",")))
                .map(Feature::valueOf)
                .collect(Collectors.toSet());
        var generator = new Generator(TestSeed.get(), focus);
        var reports = new ArrayList<String>();
        var wantedPairs = Objects.equals(minutes, 0) && focus.isEmpty() ? Generator.possiblePairs() : Set.<String>of();

        for (var number = 0; reports.isEmpty() || Boolean.getBoolean(PROPERTY + "keep-going"); number++) {
            var generated = generator.next(minutes != null);
            if (number < first) {
                continue;
            }
            var only = Integer.getInteger(PROPERTY + "scenario");
            var round = only == null
                    ? generated
                    : generated.with(List.of(generated.scenarios().get(only)));
            LOG.info(
                    "Round {} runs {} scenarios on {}",
                    number,
                    round.scenarios().size(),
                    round);
            var onOneShard = new FutureTask<>(() -> report(round, false));
            new Thread(onOneShard, "one-shard").start();
            for (var report : List.of(report(round, true), onOneShard.get())) {
                if (!report.isEmpty()) {
                    LOG.error("Round {} has failed: {}", number, report);
                    reports.add("Round " + number + ", " + report);
                }
            }
            LOG.info(
                    "The rounds so far have covered {} pairs",
                    generator.coveredPairs().size());
            if (only != null
                    || (Instant.now().isAfter(end) && generator.coveredPairs().containsAll(wantedPairs))) {
                break;
            }
        }

        assertThat(String.join("\n", reports)).isEmpty();
    }

    /** Describes the failures of a round, of which the first is shrunk, or returns an empty string. */
    private String report(Round round, boolean isSpread) throws Exception {
        var where = (isSpread ? "spread, " : "on one shard, ") + round;
        var text = new StringBuilder();
        Map<Scenario, Throwable> failures;
        try {
            failures = run(round, isSpread, warnings -> text.append("\n").append(warnings));
        } catch (Exception | AssertionError e) {
            LOG.error("The cluster has failed", e);
            return where + ": " + e;
        }
        failures.forEach((scenario, failure) ->
                text.append("\n").append(scenario).append("\n  ").append(failure.getMessage()));
        if (!failures.isEmpty() && !Boolean.getBoolean(PROPERTY + "keep-going")) {
            var failed = round.scenarios().stream()
                    .filter(failures::containsKey)
                    .findFirst()
                    .orElseThrow();
            var shrunk = new Shrinker(
                            simpler -> run(simpler, isSpread, warnings -> {}).keySet())
                    .shrink(round, failed);
            text.append("\nThe first is shrunk to: ")
                    .append(shrunk.scenarios().get(0))
                    .append(", on ")
                    .append(shrunk);
        }
        return failures.isEmpty() ? "" : where + text;
    }

    private Map<Scenario, Throwable> run(Round round, boolean isSpread, Consumer<String> warningsAtFailure)
            throws Exception {
        var name = (isSpread ? "spread-" : "one-shard-") + clusters.incrementAndGet();
        try (var cluster = new ModelCluster(
                        installation, Files.createDirectory(directory.resolve(name)), round, isSpread);
                var run = new RoundRun(round, cluster)) {
            var hasPassed = false;
            try {
                var failures = run.run();
                hasPassed = failures.isEmpty();
                return failures;
            } finally {
                if (!hasPassed) {
                    var logs = Path.of("target", "failed-clusters", name);
                    cluster.keepLogs(logs);
                    warningsAtFailure.accept(cluster.recentWarnings());
                    LOG.warn("The logs of the failed cluster are in {}", logs.toAbsolutePath());
                }
            }
        }
    }
}
