/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/** Locates the files of a node's replica of one shard, for faults that corrupt or inspect them. */
record NodeFiles(Path home, int shardNumber) {
    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-\\d+)?");

    static NodeFiles of(LocalNode node, int shard) {
        return new NodeFiles(node.home(), shard);
    }

    /** Returns the node's application log file. */
    static Path log(LocalNode node) {
        return node.home().resolve("log").resolve("quorummq.log");
    }

    /** Returns the segment files of the Raft log, oldest first. */
    List<Path> segments() throws IOException {
        try (var groups = Files.newDirectoryStream(shard().resolve("raft"))) {
            for (var group : groups) {
                return list(group.resolve("current")).stream()
                        .filter(file -> firstIndex(file).isPresent())
                        .sorted(Comparator.comparingLong(
                                file -> firstIndex(file).orElseThrow()))
                        .toList();
            }
        }
        throw new NoSuchFileException(shard() + " has no Raft log, so the test cannot inject a fault into it");
    }

    /** Returns the file that stores the Raft term and vote. */
    Path vote() throws IOException {
        return segments().get(0).resolveSibling("raft-meta");
    }

    /** Returns the index of the first entry of a Raft log segment, or empty for other files. */
    static OptionalLong firstIndex(Path segment) {
        var matcher = SEGMENT.matcher(segment.getFileName().toString());
        return matcher.matches() ? OptionalLong.of(Long.parseLong(matcher.group(1))) : OptionalLong.empty();
    }

    /** Returns the checkpoint manifests, oldest first. */
    List<Path> manifests() throws IOException {
        return list(files()).stream()
                .filter(file -> file.getFileName().toString().startsWith("manifest-"))
                .sorted()
                .toList();
    }

    /** Returns the data files of all queues. */
    List<Path> contents() throws IOException {
        return list(files().resolve("data"));
    }

    /** Returns the directory that holds the data of a snapshot transfer in progress. */
    Path installation() {
        return files().resolve("import");
    }

    private Path files() {
        return shard().resolve("files");
    }

    private Path shard() {
        return home.resolve("data").resolve("shard-" + shardNumber);
    }

    private static List<Path> list(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.toList();
        }
    }
}
