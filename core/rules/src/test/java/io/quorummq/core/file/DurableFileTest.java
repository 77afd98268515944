/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DurableFileTest {
    @TempDir
    Path directory;

    @Test
    void concurrentWritersAllSucceedAndLeaveOneWholeText() throws Exception {
        var file = new DurableFile(directory.resolve("cluster.properties"));
        var texts = List.of("first", "second", "third", "fourth");

        texts.stream()
                .map(text -> CompletableFuture.runAsync(
                        () -> {
                            for (var round = 0; round < 25; round++) {
                                file.write(text);
                                assertThat(file.read().orElseThrow()).isIn(texts);
                            }
                        },
                        task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(directory.toFile().list()).containsExactly("cluster.properties");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file.path())))
                .isEqualTo("rw-------");
    }

    @Test
    void writeDeletesOnlyItsOwnOldTemporaryFiles() throws Exception {
        for (var name : List.of("layout.durable", "layout.17.durable", "other.17.durable")) {
            Files.setLastModifiedTime(Files.createFile(directory.resolve(name)), FileTime.fromMillis(0));
        }
        Files.createFile(directory.resolve("layout.18.durable"));

        new DurableFile(directory.resolve("layout")).write("text");

        assertThat(directory.toFile().list())
                .containsExactlyInAnyOrder("layout", "layout.18.durable", "other.17.durable");
    }
}
