/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.file.FileTrees;
import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Removes, truncates and corrupts the files of a {@link BackupHistory}, and compares each restore with its model. */
@LongGroup.Seeds
@Tag("slow")
final class DamagedBackupsTest {
    private static final int HISTORIES =
            Integer.getInteger("quorummq.test.backup.histories", LongGroup.isRunning() ? 60 : 4);
    private static final int DAMAGES = 6;

    @TempDir
    Path directory;

    @Test
    void eachRestoreGivesTheNewestStateThatTheFilesAllowAndNamesTheRest() throws IOException {
        var first = TestSeed.get();
        for (var seed = first; seed < first + HISTORIES; seed++) {
            var random = new Random(new SplittableRandom(seed).nextLong());
            var root = Files.createDirectory(directory.resolve("backups"));
            var history = new BackupHistory(root, random);
            var damage = new TreeMap<Path, Long>();
            try {
                assertThat(points().coverage().problems()).isEmpty();
                var time = Instant.ofEpochMilli(BackupHistory.millisOf(random.nextInt(history.states.size())));
                var firstNode = resultAt(time, List.of());
                for (var round = 0; round <= DAMAGES; round++) {
                    check(history, damage, random);
                    if (firstNode.isPresent() && round == DAMAGES / 2) {
                        assertThat(resultAt(time, firstNode.get().indexes())).isIn(firstNode, Optional.empty());
                    }
                    damageOneFile(root, damage, random);
                }
            } catch (AssertionError | IOException | RuntimeException e) {
                throw new AssertionError(
                        "-D" + TestSeed.PROPERTY + "=" + seed + " with damage from these offsets: " + damage, e);
            }
            FileTrees.delete(root);
        }
    }

    private static void damageOneFile(Path root, Map<Path, Long> damage, Random random) throws IOException {
        var isSegment = random.nextBoolean();
        List<Path> files;
        try (var all = Files.walk(root)) {
            files = all.filter(file -> Files.isRegularFile(file)
                            && !damage.containsKey(file)
                            && file.toString().endsWith(".log") == isSegment)
                    .sorted()
                    .toList();
        }
        if (files.isEmpty()) {
            return;
        }
        var file = files.get(random.nextInt(files.size()));
        var bytes = Files.readAllBytes(file);
        // The line break at the end of a text file does not matter.
        var offset = random.nextInt(4) == 0 ? 0 : random.nextInt(Math.max(1, bytes.length - 1));
        bytes[offset] ^= (byte) (1 << random.nextInt(8));
        switch (random.nextInt(3)) {
            case 0 -> Files.delete(file);
            case 1 -> Files.write(file, Arrays.copyOf(bytes, offset));
            default -> Files.write(file, bytes);
        }
        damage.put(file, Files.exists(file) ? offset : 0L);
    }

    private void check(BackupHistory history, Map<Path, Long> damage, Random random) throws IOException {
        var reachable = new TreeSet<Integer>();
        var evident = -1;
        for (var link : history.links) {
            var broken = link.needs().entrySet().stream()
                    .filter(need -> damage.entrySet().stream()
                            .anyMatch(
                                    hit -> hit.getKey().startsWith(need.getKey()) && hit.getValue() < need.getValue()))
                    .toList();
            if (broken.isEmpty() && reachable.containsAll(link.from())) {
                reachable.add(link.to());
            }
            // Nothing shows that the end of an archive is missing.
            if (broken.stream().allMatch(need -> Files.isDirectory(need.getKey()))) {
                evident = link.to();
            }
        }
        if (reachable.isEmpty() && !canRestore()) {
            return;
        }
        var latest = points().latest();
        var newest = (int) (latest.time().toEpochMilli() / BackupHistory.millisOf(0)) - 1;
        // The files can allow more than the model knows, such as the copies of shards without the record after them.
        assertThat(reachable.tailSet(newest, false))
                .as("states after the latest")
                .isEmpty();
        assertThat(restore(latest)).isEqualTo(history.textsOf(newest));
        if (evident > newest) {
            assertThat(latest.warnings()).as("warnings about state %d", evident).isNotEmpty();
        }
        checkEachTime(history, reachable, random);
    }

    private boolean canRestore() {
        try {
            points().latest();
            return true;
        } catch (IOException e) {
            assertThat(e).hasMessageContaining(directory.toString());
            return false;
        }
    }

    private void checkEachTime(BackupHistory history, Set<Integer> reachable, Random random) throws IOException {
        var periods = points().coverage().periods();
        for (var state = 0; state < history.states.size(); state++) {
            var time = Instant.ofEpochMilli(BackupHistory.millisOf(state));
            if (covers(periods, time)) {
                var planned = points().at(time, List.of());
                if (random.nextInt(5) == 0) {
                    assertThat(restore(planned)).isEqualTo(history.textsOf(state));
                }
            } else {
                assertThat(reachable).as("states outside %s", periods).doesNotContain(state);
                assertThatThrownBy(() -> points().at(time, List.of()), "state %d", state)
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("backup --verify");
            }
        }
    }

    private static boolean covers(List<RestorePoints.Period> periods, Instant time) {
        return periods.stream().anyMatch(period -> !time.isBefore(period.from()) && !time.isAfter(period.until()));
    }

    /** Restores a time if the files cover it. */
    private Optional<PointInTimeRestore.Result> resultAt(Instant time, List<Long> indexes) throws IOException {
        if (!canRestore() || !covers(points().coverage().periods(), time)) {
            return Optional.empty();
        }
        var target = directory.resolve("restored");
        var result = points().at(time, indexes).into(shard -> target.resolve("shard-" + shard));
        FileTrees.delete(target);
        return Optional.of(result);
    }

    private RestorePoints points() throws IOException {
        return new BackupCatalog(directory.resolve("backups"), time -> {}).ofOnlyCluster();
    }

    private List<String> restore(PointInTimeRestore planned) throws IOException {
        return BackupHistory.restore(planned, directory.resolve("restored"));
    }
}
