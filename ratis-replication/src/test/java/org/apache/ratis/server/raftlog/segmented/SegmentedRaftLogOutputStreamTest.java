/* SPDX-License-Identifier: Apache-2.0 */
package org.apache.ratis.server.raftlog.segmented;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.replication.consensus.LocalNodeContext;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SegmentedRaftLogOutputStreamTest {
    private static final long SEGMENT_BYTES = 8 << 20;
    private static final long EXTENSION_BYTES = 512 << 10;
    private static final int SMALL = 2000;
    private static final int LARGE = 200_000;
    private static final String NAME = SegmentedRaftLogOutputStream.class.getName();

    @TempDir
    Path directory;

    @Test
    void zerosAreWrittenOnlyAheadOfSmallFlushes() throws IOException {
        var file = directory.resolve("segment").toFile();
        try (var out = new SegmentedRaftLogOutputStream(file, false, SEGMENT_BYTES, EXTENSION_BYTES, buffer())) {
            flushEach(out, 5, LARGE);
            assertThat(file.length()).isBetween(5L * LARGE, 5L * LARGE + 1000);

            flushEach(out, 30, SMALL);
            var extended = file.length();
            assertThat(extended).isGreaterThan(5L * LARGE + EXTENSION_BYTES);

            flushEach(out, 30, SMALL);
            assertThat(file).hasSize(extended);
        }
    }

    @Test
    void segmentEqualsThatOfRatis() throws Exception {
        try (var ratis = ratisFirst()) {
            var theirs = writeSegment(ratis, "theirs");
            assertThat(writeSegment(getClass().getClassLoader(), "ours")).hasSameBinaryContentAs(theirs);
            assertThat(isOurs(ratis.loadClass(NAME))).isFalse();
            assertThat(methods(SegmentedRaftLogOutputStream.class))
                    .as("Ratis changed the class; adapt or remove the one that shadows it")
                    .containsExactlyInAnyOrderElementsOf(methods(ratis.loadClass(NAME)));
        }
    }

    @Test
    void replacementIsUsedIfRatisIsFirstOnTheClassPath() throws Exception {
        try (var node = ratisFirst()) {
            Class.forName(LocalNodeContext.class.getName(), true, node);

            assertThat(isOurs(node.loadClass(NAME))).isTrue();
        }
    }

    private static boolean isOurs(Class<?> type) {
        return Stream.of(type.getDeclaredFields())
                .anyMatch(field -> field.getName().equals("averageFlushBytes"));
    }

    private static URLClassLoader ratisFirst() throws IOException {
        var path = new ArrayList<>(List.of(SegmentedRaftLogFormat.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()));
        for (var entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            path.add(Path.of(entry).toUri().toURL());
        }
        return new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    @SuppressWarnings("unchecked") // The class is known, but belongs to another loader.
    private Path writeSegment(ClassLoader loader, String name) throws ReflectiveOperationException {
        var file = directory.resolve(name);
        ((Consumer<File>) loader.loadClass(SegmentWriter.class.getName())
                        .getConstructor()
                        .newInstance())
                .accept(file.toFile());
        return file;
    }

    /** Writes entries of mixed sizes, and reopens the segment in between. */
    public static final class SegmentWriter implements Consumer<File> {
        @Override
        public void accept(File file) {
            for (var append : List.of(false, true)) {
                try (var out =
                        new SegmentedRaftLogOutputStream(file, append, SEGMENT_BYTES, EXTENSION_BYTES, buffer())) {
                    flushEach(out, 40, SMALL);
                    flushEach(out, 4, LARGE);
                    for (var i = 0; i < 8; i++) {
                        out.write(entry(LARGE + i)); // These overflow the buffer.
                    }
                    flushEach(out, 60, SMALL);
                    out.write(entry(1));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    private static ByteBuffer buffer() {
        return ByteBuffer.allocateDirect(1 << 20);
    }

    private static void flushEach(SegmentedRaftLogOutputStream out, int entries, int bytes) throws IOException {
        for (var i = 0; i < entries; i++) {
            out.write(entry(bytes));
            out.flush();
        }
    }

    private static LogEntryProto entry(int bytes) {
        return LogEntryProto.newBuilder()
                .setIndex(bytes)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFromUtf8("x".repeat(bytes))))
                .build();
    }

    private static List<String> methods(Class<?> type) {
        return Stream.of(type.getDeclaredMethods())
                .filter(method -> !Modifier.isPrivate(method.getModifiers()) && !method.isSynthetic())
                .map(method -> method.getReturnType() + " " + method.getName() + List.of(method.getParameterTypes()))
                .toList();
    }
}
