/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.testing.MissingPrerequisite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("slow")
final class VoteDurabilityTest {
    private static final RaftPeerId CANDIDATE = RaftPeerId.valueOf("candidate");

    @TempDir
    Path directory;

    private final List<String> failures = new ArrayList<>();

    @Test
    void syncsDirectoryAfterEachChangedVote() throws Exception {
        try (var storage = storage(directory)) {
            var syncs = new ArrayList<String>();
            var file = storage.getStorageDir().getCurrentDir().toPath().resolve("raft-meta");
            VoteDurability.install(
                    storage,
                    (reason, failure) -> failures.add(reason),
                    () -> syncs.add("term " + load(file).getProperty("term")));

            storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(1, CANDIDATE));
            storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(1, CANDIDATE));
            storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(2, CANDIDATE));

            assertThat(syncs).containsExactly("term 0", "term 1", "term 2");
            assertThat(storage.getMetadataFile().getMetadata().getTerm()).isEqualTo(2);
            assertThat(failures).isEmpty();
        }
    }

    @Test
    void haltsWhenVoteCannotBeMadeDurable() throws Exception {
        try (var storage = storage(directory)) {
            var fail = new boolean[1];
            VoteDurability.install(storage, (reason, failure) -> failures.add(reason), () -> {
                if (fail[0]) {
                    throw new IOException("Input/output error");
                }
            });
            fail[0] = true;

            assertThatThrownBy(() -> storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(1, CANDIDATE)))
                    .isInstanceOf(IOException.class);

            assertThat(failures).hasSize(1);
            assertThat(failures.get(0)).startsWith("the vote").contains("could not be made durable");
        }
    }

    @Test
    void fullDiskLeavesPreviousVoteReadable() throws Exception {
        var mount = mounted(directory.resolve("image"));
        try (var storage = storage(mount.resolve("raft"))) {
            VoteDurability.install(storage, (reason, failure) -> failures.add(reason));
            storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(1, CANDIDATE));
            fill(mount);

            assertThatThrownBy(() -> storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(2, CANDIDATE)))
                    .isInstanceOf(IOException.class);

            var vote = storage.getStorageDir().getCurrentDir().toPath().resolve("raft-meta");
            assertThat(load(vote).getProperty("term")).isEqualTo("1");
            assertThat(failures).hasSize(1);
        } finally {
            run("umount", mount.toString());
        }
    }

    /**
     * The child process simulates a power failure as soon as the vote is persisted. Without the fix, the vote is nearly
     * always lost.
     */
    @Test
    void voteSurvivesImmediatePowerFailure() throws Exception {
        var image = directory.resolve("image");
        var mount = mounted(image);
        try {
            var vote = mount.resolve("raft/current/raft-meta");

            var lost = powerCutAfterVote(image, mount, "plain") ? load(vote).getProperty("term") : "?";
            LoggerFactory.getLogger(VoteDurabilityTest.class)
                    .info("without the fix: voted in term 3, remembers {}", lost);
            deleteTree(mount.resolve("raft"));
            assertThat(powerCutAfterVote(image, mount, "durable")).isTrue();

            assertThat(load(vote).getProperty("term")).isEqualTo("3");
            assertThat(load(vote).getProperty("votedFor")).isEqualTo("candidate");
        } finally {
            run("umount", mount.toString());
        }
    }

    /** The main class of a child process that votes in terms 1 to 3 and then simulates a power failure. */
    static final class Voter {
        private Voter() {}

        public static void main(String[] args) throws Exception {
            var mount = Path.of(args[0]);
            var storage = storage(mount.resolve("raft"));
            if (args[1].equals("durable")) {
                VoteDurability.install(storage, (reason, failure) -> {
                    throw new IllegalStateException(reason, failure);
                });
            }
            run("sync");
            for (var term = 1; term <= 3; term++) {
                storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(term, CANDIDATE));
            }
            var cut = "import fcntl,os,struct,sys;"
                    + "fcntl.ioctl(os.open(sys.argv[1],os.O_RDONLY),(2<<30)|(4<<16)|(ord('X')<<8)|125,struct.pack('I',2))";
            Runtime.getRuntime()
                    .halt(run("python3", "-c", cut, mount.toString()).isEmpty() ? 9 : 10);
        }
    }

    private boolean powerCutAfterVote(Path image, Path mount, String how) throws Exception {
        var child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Voter.class.getName(),
                        mount.toString(),
                        how)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("child.log").toFile())
                .start();
        assertThat(child.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(child.exitValue())
                .as(Files.readString(directory.resolve("child.log")))
                .isEqualTo(9);
        assertThat(run("umount", mount.toString())).isEmpty();
        assertThat(run("mount", "-o", "loop", image.toString(), mount.toString()))
                .isEmpty();
        return true;
    }

    /**
     * Mounts a small dedicated disk image. If that is not possible, the test is skipped, except in CI, where it fails.
     */
    private Path mounted(Path image) throws Exception {
        var mount = Files.createDirectory(directory.resolve("mount"));
        var reason = mount(image, mount);
        if (!reason.isEmpty()) {
            MissingPrerequisite.skipTest("a disk of its own needs root, loop devices and python3: " + reason);
        }
        return mount;
    }

    /** Fills the disk to the last block, which large writes alone would leave free. */
    private static void fill(Path mount) throws Exception {
        for (var size : List.of("64k", "1k")) {
            run("dd", "if=/dev/zero", "of=" + mount.resolve("filler-" + size), "bs=" + size);
            run("sync", "-f", mount.toString());
        }
    }

    /** Creates and mounts the image. Returns the reason for a failure, or an empty string on success. */
    private static String mount(Path image, Path mount) throws Exception {
        if (!run("id", "-u").strip().equals("0")) {
            return "not root";
        }
        return run("python3", "-c", "import fcntl")
                + run("truncate", "-s", "64M", image.toString())
                + run("mkfs.ext4", "-q", image.toString())
                + run("mount", "-o", "loop", image.toString(), mount.toString());
    }

    /** Runs a command and returns its output, which is empty if the command succeeded silently. */
    private static String run(String... command) throws Exception {
        Process process;
        try {
            process = new ProcessBuilder(command).redirectErrorStream(true).start();
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        var code = process.waitFor();
        return code == 0 || !output.isEmpty() ? output : command[0] + " exited with " + code;
    }

    private static RaftStorage storage(Path directory) throws IOException {
        Files.createDirectories(directory);
        var storage = StorageImplUtils.newRaftStorage(
                directory.toFile(),
                SizeInBytes.ZERO,
                RaftStorage.StartupOption.RECOVER,
                RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
        storage.initialize();
        return storage;
    }

    private static Properties load(Path file) throws IOException {
        var properties = new Properties();
        try (var in = Files.newInputStream(file)) {
            properties.load(in);
        }
        return properties;
    }

    private static void deleteTree(Path root) throws IOException {
        try (var paths = Files.walk(root)) {
            for (var path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
