/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.thread.Poller;
import io.quorummq.mqtt.Broker.Interruption;
import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the same generated MQTT scenarios on Mosquitto and on the product. Two correct brokers need not send the same
 * packets, so {@code Specification} works out which ones each must and may send. Any deviation of the product fails the
 * test. Mosquitto checks the model, apart from its own faults, which {@code MosquittoFault} lists.
 *
 * <p>{@code distribution/src/test/README.md} describes its system properties.
 */
final class MosquittoComparisonIT {
    static final String PROPERTY = "quorummq.test.mqtt.";

    private static final Logger LOG = LoggerFactory.getLogger(MosquittoComparisonIT.class);

    private static final int MINUTES = Integer.getInteger(PROPERTY + "minutes", 3);
    private static final int NODES = Integer.getInteger(PROPERTY + "nodes", 3);
    private static final int BATCHES_PER_ROUND = Integer.getInteger(PROPERTY + "batches", 2);
    private static final int SCENARIOS_PER_BATCH = 60;
    private static final int CPU_PERCENT = Integer.getInteger(PROPERTY + "cpu-percent", 50);

    private final long seed = TestSeed.get();
    private final Path reports = Path.of("target", "mqtt-comparison", "seed-" + seed);
    private final Differences differences = new Differences();
    private final Instant start = Instant.now();

    @TempDir
    private Path directory;

    @BeforeAll
    static void requireMosquitto() {
        Mosquitto.requireInstalled();
    }

    @Test
    void nodeBehavesLikeMosquittoAcrossACrash() throws Exception {
        var batch = Batch.generate(seed, 0, 30, AddressSetting.DEFAULT, List.of(Interruption.CRASH));

        try (var product = new Product(directory.resolve("product"), 1, AddressSetting.DEFAULT)) {
            compare(batch, product, true, "");
        }

        assertNoDifference();
    }

    /** Each round has a new cluster with the next address setting. */
    @Test
    @LongGroup.Failover
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    void clusterBehavesLikeMosquittoWithAnySetting() throws Exception {
        var end = start.plus(Duration.ofMinutes(MINUTES));
        int round = Integer.getInteger(PROPERTY + "round", new Random(seed).nextInt(1000));
        do {

            var setting = AddressSetting.values()[round % AddressSetting.values().length];
            try (var product = new Product(directory.resolve("round-" + round), NODES, setting)) {
                for (var i = 0;
                        i < BATCHES_PER_ROUND
                                && (i == 0 || MINUTES == 0 || Instant.now().isBefore(end));
                        i++) {
                    var number = round * 100 + i;
                    var batch = Batch.generate(seed, number, SCENARIOS_PER_BATCH, setting, interruptions(number));
                    compare(batch, product, i == 0, " -D" + PROPERTY + "round=" + round);
                    limitCpu(end);
                }
            }
            LOG.info("After round {} with {}: {}", round++, setting, differences.summary());
        } while (Instant.now().isBefore(end));

        assertNoDifference();
    }

    /** Prefers the interruptions that start few processes. */
    private List<Interruption> interruptions(int batch) {
        var random = new Random(new Random(seed + batch).nextLong());
        return IntStream.range(0, 2)
                .map(i -> NODES == 1 ? random.nextInt(2) : Math.min(random.nextInt(10), 4))
                .mapToObj(kind -> kind == 4 ? Interruption.LEADER_TRANSFER : Interruption.values()[kind])
                .toList();
    }

    private void compare(Batch batch, Product product, boolean isNew, String options) throws Exception {
        var name = batch.scenarios().get(0).name();
        try (var mosquitto = new Mosquitto(directory.resolve("mosquitto-" + name))) {
            var theirs = new FutureTask<>(() -> batch.runOn(mosquitto));
            new Thread(theirs, "mosquitto-scenarios").start();
            if (isNew) {
                product.start();
            }
            var origin = "-D" + TestSeed.PROPERTY + "=" + seed + options;
            if (differences.add(origin, product.setting(), batch.runOn(product), theirs.get())) {
                product.keepLogs(reports.resolve(name));
            }
        }
        Files.createDirectories(reports);
        Files.writeString(reports.resolve("quorummq.txt"), differences.productReport());
        Files.writeString(reports.resolve("mosquitto.txt"), differences.mosquittoReport());
    }

    /** Idles until this process and its children have used no more than their share of a processor. */
    private void limitCpu(Instant end) throws IOException, InterruptedException {
        // The fields 14 to 17 are the times of this process and of its exited children, in hundredths of a second.
        var fields = Files.readString(Path.of("/proc/self/stat")).split(" ", -1);
        var ticks = IntStream.range(13, 17)
                .mapToLong(i -> Long.parseLong(fields[i]))
                .sum();
        var used = ProcessHandle.current()
                .descendants()
                .flatMap(child -> child.info().totalCpuDuration().stream())
                .reduce(Duration.ofMillis(10 * ticks), Duration::plus);
        var due = start.plus(used.multipliedBy(100).dividedBy(CPU_PERCENT));
        LOG.info(
                "Used {} s of CPU time in {} s",
                used.toSeconds(),
                Duration.between(start, Instant.now()).toSeconds());
        var idle = Duration.between(Instant.now(), due.isBefore(end) ? due : end);
        Poller.SYSTEM.sleep(idle.isNegative() ? Duration.ZERO : idle);
    }

    private void assertNoDifference() {
        LOG.info("{}", differences.summary());
        assertThat(differences.productReport()).as(differences.summary()).isEmpty();
        assertThat(differences.isModelConfirmed())
                .as(differences.mosquittoReport())
                .isTrue();
    }
}
