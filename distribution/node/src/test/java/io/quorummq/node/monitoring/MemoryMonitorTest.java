/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.core.memory.MemoryAlarm;
import io.quorummq.core.memory.MemoryAlarmSettings;
import io.quorummq.core.memory.MemoryBudget;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.zip.Deflater;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the memory monitor on a real heap, in a separate process for each garbage collector. */
@Tag("slow")
final class MemoryMonitorTest {
    private static final List<String> COLLECTORS = List.of(
            "-XX:+UseG1GC -XX:+ExplicitGCInvokesConcurrent", "-XX:+UseSerialGC", "-XX:+UseParallelGC", "-XX:+UseZGC");

    @Test
    void alarmIgnoresGarbageFiresOnLiveDataAndClearsWhileIdle(@TempDir Path directory) throws Exception {
        var processes = new ArrayList<Process>();
        try {
            for (var collector : COLLECTORS) {
                processes.add(start(collector, directory.resolve("output-" + processes.size())));
            }
            for (var i = 0; i < processes.size(); i++) {
                var hasEnded = processes.get(i).waitFor(3, TimeUnit.MINUTES);
                assertThat(hasEnded && processes.get(i).exitValue() == 0)
                        .as("%s: %s", COLLECTORS.get(i), Files.readString(directory.resolve("output-" + i)))
                        .isTrue();
            }
        } finally {
            processes.forEach(Process::destroyForcibly);
        }
    }

    private static Process start(String collector, Path output) throws Exception {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms128m",
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1"));
        command.addAll(List.of(collector.split(" ")));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Scenario.class.getName()));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    /** A program that fills and frees the heap of its own process. */
    static final class Scenario {
        private static final int CHUNK_BYTES = 4 << 10;
        private static final Duration PATIENCE = Duration.ofMinutes(1);
        private static final MemoryBudget BUDGET = MemoryBudget.ofThisProcess();
        private static final List<byte[]> DATA = new ArrayList<>();

        private Scenario() {}

        public static void main(String[] arguments) {
            var alarm = new MemoryAlarm(new MemoryAlarmSettings(60, 55, Duration.ZERO), BUDGET, System::nanoTime);
            fill();
            System.gc();
            freeEveryOtherChunk();
            blockCollectionsBriefly();
            try (var watch = new MemoryMonitor(alarm, System::nanoTime)) {
                watch.start();
                await("garbage is collected")
                        .atMost(PATIENCE)
                        .pollInterval(Duration.ofMillis(20))
                        .until(() -> {
                            assertThat(alarm.isRaised()).isFalse();
                            return alarm.liveBytes() > 0 && alarm.liveBytes() < alarm.clearBytes();
                        });

                fill();
                System.gc();
                await("the alarm is raised").atMost(PATIENCE).until(alarm::isRaised);

                freeEveryOtherChunk();
                await("the alarm clears").atMost(PATIENCE).until(() -> !alarm.isRaised());
            }
        }

        /**
         * Compresses an array in the background. Native code pins the array meanwhile, so the Serial and Parallel
         * collectors skip explicit collections.
         */
        private static void blockCollectionsBriefly() {
            var input = new byte[128 << 10];
            var output = new byte[input.length];
            var random = new Random(1);
            for (var i = 0; i < input.length; i++) {
                input[i] = (byte) random.nextInt(2); // Such input is the slowest to compress.
            }
            var deflater = new Deflater(Deflater.BEST_COMPRESSION);
            deflater.setInput(input);
            deflater.finish();
            new Thread(() -> deflater.deflate(output)).start();
        }

        private static void fill() {
            while ((long) DATA.size() * CHUNK_BYTES < BUDGET.heapBytes() * 0.62) {
                DATA.add(new byte[CHUNK_BYTES]);
            }
        }

        /** Frees half of the data without emptying any heap region, so that marking alone reclaims nothing. */
        private static void freeEveryOtherChunk() {
            var index = new int[1];
            DATA.removeIf(chunk -> index[0]++ % 2 == 0);
        }
    }
}
