/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.testing.LongGroup;
import io.quorummq.testing.MissingPrerequisite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the disk faults really take effect: a disk fills up, fails, loses data that was not fsynced, or becomes
 * slow.
 */
@LongGroup.FaultsDisks
final class NodeDiskIT {
    private static final int MEGABYTES = 64;
    private static final Duration SLOW = Duration.ofMillis(300);
    /** A Perl script that renames a file and then stays alive for a moment. */
    private static final String RENAME = "rename($ARGV[0], $ARGV[1]) or die; sleep 1";

    @TempDir
    Path directory;

    private Path data;

    @BeforeEach
    void createDataDirectory() throws IOException {
        FaultPrerequisite.DISKS.missing().ifPresent(MissingPrerequisite::skipTest);
        FaultPrerequisite.SYNC.missing().ifPresent(MissingPrerequisite::skipTest);
        data = Files.createDirectory(directory.resolve("data"));
        Files.writeString(data.resolve("before"), "it");
    }

    @Test
    void fullDiskRejectsWritesUntilSpaceIsFreed() throws Exception {
        try (var disk = disk()) {
            assertThat(data.resolve("before")).hasContent("it");

            disk.fill();

            assertThatThrownBy(() -> write("more")).isInstanceOf(IOException.class);
            disk.freeSpace();
            write("more");
        }
        assertThat(data).isEmptyDirectory();
    }

    @Test
    void powerCutLosesOnlyDataThatWasNotFsynced() throws Exception {
        try (var disk = disk()) {
            write("fsynced");
            Files.writeString(data.resolve("not-fsynced"), "gone");

            disk.powerCut();
            assertThatThrownBy(() -> write("later")).isInstanceOf(IOException.class);
            disk.remount();

            assertThat(data.resolve("fsynced")).exists();
            assertThat(data.resolve("not-fsynced")).doesNotExist();
            write("later");
        }
    }

    @Test
    void failedDiskRejectsWritesUntilRemounted() throws Exception {
        try (var disk = disk()) {
            disk.fail();

            assertThatThrownBy(() -> write("more")).isInstanceOf(IOException.class);
            disk.remount();
            write("more");
        }
    }

    @Test
    void fsyncFaultsApplyOnlyWithinDataDirectory() throws Exception {
        var sync = new FsyncFaultInjector(directory.resolve("sync"), data);
        var outside = Files.createDirectory(directory.resolve("outside"));

        sync.slow(SLOW);
        var began = System.nanoTime();
        assertThat(fsync(sync, data)).isZero();
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(SLOW);

        sync.clearFaults();
        sync.failOnce();
        assertThat(fsync(sync, outside)).isZero();
        assertThat(sync.isFailurePending()).isTrue();
        assertThat(fsync(sync, data)).isNotZero();
        assertThat(sync.isFailurePending()).isFalse();
        assertThat(fsync(sync, data)).isZero();
    }

    @Test
    void powerIsCutRightAfterVote() throws Exception {
        try (var disk = disk()) {
            var sync = new FsyncFaultInjector(directory.resolve("sync"), data);
            write("next-vote");
            sync.cutPowerAfterVote(Duration.ofMillis(1));

            var vote = data.resolve("raft-meta");
            assertThat(run(sync, "perl", "-e", RENAME, data.resolve("next-vote").toString(), vote.toString()))
                    .isZero();

            assertThat(sync.isPowerCutPending()).isFalse();
            assertThatThrownBy(() -> write("more")).isInstanceOf(IOException.class);
            disk.remount();
            assertThat(vote).as("the rename was not fsynced").doesNotExist();
        }
    }

    private NodeDisk disk() throws IOException {
        return NodeDisk.mountOver(data, directory.resolve("disk.image"), MEGABYTES);
    }

    /** Writes a file and fsyncs both the file and its directory. */
    private void write(String name) throws IOException {
        try (var file = FileChannel.open(data.resolve(name), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {1}));
            file.force(true);
        }
        try (var parent = FileChannel.open(data)) {
            parent.force(true);
        }
    }

    private static int fsync(FsyncFaultInjector sync, Path in) throws Exception {
        return run(sync, "dd", "if=/dev/zero", "of=" + in.resolve("log_inprogress_0"), "bs=1", "count=1", "conv=fsync");
    }

    /** Runs a process with the fault library preloaded, and returns its exit code. */
    private static int run(FsyncFaultInjector sync, String... words) throws Exception {
        var builder = new ProcessBuilder(words).redirectErrorStream(true);
        builder.redirectOutput(ProcessBuilder.Redirect.DISCARD).environment().putAll(sync.environment());
        return builder.start().waitFor();
    }
}
