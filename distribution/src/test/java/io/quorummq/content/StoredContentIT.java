/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.InstallationDirectory;
import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import io.quorummq.upgrade.NodeProcesses;
import io.quorummq.upgrade.OldRelease;
import io.quorummq.upgrade.ReleaseFixtures;
import io.quorummq.upgrade.ReleasePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that the current build delivers the generated messages that a release confirmed before it was killed.
 *
 * <p>The recordings lack the messages that the release itself lost or corrupted, and the comparison ignores the fields
 * that it changed, which {@code ReleaseFaults} names.
 */
@LongGroup.Upgrade
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@SuppressWarnings("try")
final class StoredContentIT {
    private static final String MESSAGES = "messages.ser";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void recordedMessagesAreDelivered(ReleaseFixtures release) throws Exception {
        release.extract("content.tar.xz", directory);

        assertDelivered(release);
    }

    @Test
    void newMessagesOfTheNewestReleaseAreDelivered(@TempDir Path installations) throws Exception {
        var release = ReleaseFixtures.newest();
        store(release, OldRelease.assemble(installations.resolve("old")));
        var recording = System.getProperty(SearchRound.PROPERTY + "recording");
        if (recording != null) {
            pack(recording);
        }

        assertDelivered(release);
    }

    private void store(ReleaseFixtures release, InstallationDirectory version) throws Exception {
        var messages = RoundMessages.generate(TestSeed.get(), 0, 40, true);
        var round = new SearchRound(messages, release);
        try (var ports = new ReleasePorts(release);
                var processes = new NodeProcesses(directory)) {
            processes.create(version, "n1", release.ports());
            var node = node(release, processes);
            node.configure(messages.routes());
            processes.start(version, "n1");
            processes.awaitReady(release.ports());
            round.store(node);
            processes.requireAlive();
        }
        assertThat(round.failures()).isEmpty();
        messages.write(directory.resolve(MESSAGES));
    }

    /** The dictionary has to span the copies of a message in the Raft log, the journals and the pages. */
    private void pack(String archive) throws IOException, InterruptedException {
        var tar = new ProcessBuilder(
                "tar",
                "--create",
                "--file=" + archive,
                "--use-compress-program=xz --lzma2=preset=3,dict=256MiB",
                "--directory=" + directory,
                "--sort=name",
                "--owner=0",
                "--group=0",
                "--exclude=reserve",
                "--exclude=in_use.lock",
                MESSAGES,
                "n1/etc",
                "n1/data");
        assertThat(tar.inheritIO().start().waitFor()).isZero();
    }

    private void assertDelivered(ReleaseFixtures release) throws Exception {
        var round = new SearchRound(RoundMessages.read(directory.resolve(MESSAGES)), release);
        try (var ports = new ReleasePorts(release);
                var processes = new NodeProcesses(directory)) {
            processes.start(OldRelease.currentInstallation(), "n1");
            processes.awaitReady(release.ports());

            round.receive(node(release, processes));

            assertThat(round.failures())
                    .as("The failures as batch/message/receiver. Output of the node:%n%s", processes.output())
                    .isEmpty();
        }
    }

    private SearchNode node(ReleaseFixtures release, NodeProcesses processes) {
        return new SearchNode(
                directory.resolve("n1"),
                port -> new InetSocketAddress(
                        "127.0.0.1", port.defaultNumber() + release.ports().offset()),
                ReleaseFixtures.LOGIN,
                processes::requireAlive);
    }
}
