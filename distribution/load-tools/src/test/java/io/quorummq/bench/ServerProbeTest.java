/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.probe.JavaHeap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("measures the heap")
class ServerProbeTest {
    private static final List<Long> THIS_PROCESS =
            List.of(ProcessHandle.current().pid());

    @TempDir
    private Path directory = Path.of("");

    @Test
    void diskUsageIsSumOfAllNestedFiles() throws Exception {
        Files.write(directory.resolve("one"), new byte[1000]);
        Files.write(Files.createDirectories(directory.resolve("a/b")).resolve("two"), new byte[234]);

        var state =
                new ServerProbe(List.of(), List.of(directory), false).sample().orElseThrow();

        assertThat(state).isEqualTo(new ServerUsageSnapshot(OptionalLong.empty(), OptionalLong.of(1234), 0));
    }

    @Test
    void measuresLiveHeapAfterCollection() throws Exception {
        var probe = new ServerProbe(THIS_PROCESS, List.of(), true);
        long before = probe.sample().orElseThrow().heapBytes().orElseThrow();
        // The array is much larger than what the threads of earlier tests may release in the meantime.
        var held = new byte[256 << 20];

        var after = probe.sample().orElseThrow();

        assertThat(after.heapBytes().orElseThrow() - before).isBetween(160L << 20, 288L << 20);
        assertThat(after.residentKilobytes()).isPositive();
        assertThat(held).hasSize(256 << 20);
    }

    @Test
    void doesNotProbeServerUnlessRequested() throws Exception {
        assertThat(new ServerProbe(THIS_PROCESS, List.of(), false).sample()).isEmpty();
    }

    @Test
    void parsesTotalOfClassHistogram() throws IOException {
        var histogram = """
                4711:
                 num     #instances         #bytes  class name (module)
                -------------------------------------------------------
                   1:         12345        6789012  [B (java.base@17)
                Total         23456        7890123
                """;

        assertThat(JavaHeap.parse(4711, histogram)).isEqualTo(7_890_123);
    }

    @Test
    void reportsProcessWhoseHeapCannotBeInspected() {
        assertThatThrownBy(() -> JavaHeap.parse(4711, "4711:\nUnable to open socket file\n"))
                .isInstanceOf(IOException.class)
                .hasMessage("unexpected output from jcmd 4711 GC.class_histogram: Unable to open socket file");
    }
}
