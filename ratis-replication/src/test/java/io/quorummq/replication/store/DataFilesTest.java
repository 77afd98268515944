/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the handling of more files than may be open at once. */
final class DataFilesTest {
    private static final FileId A = FileId.FIRST;
    private static final FileId B = A.next();
    private static final FileId C = B.next();

    private final List<String> events = new ArrayList<>();
    private boolean failing;
    private final DataFiles files = new DataFiles(disk(), "data", 2);

    @Test
    void syncsWrittenFileBeforeClosingIt() {
        write(A);
        write(B);
        write(C);

        assertThat(events).containsSubsequence("write data/" + A, "fsync data/" + A, "close data/" + A);
    }

    @Test
    void closesSyncedFilesFirst() {
        write(A);
        write(B);
        files.fsync(B);
        write(C);

        assertThat(events).contains("close data/" + B).doesNotContain("close data/" + A, "fsync data/" + A);
    }

    /**
     * The operating system reports a write error only once. A later checkpoint must not be told that the sync
     * succeeded.
     */
    @Test
    void lostWriteFailsAllLaterSyncsButNoRead() throws IOException {
        write(A);
        write(B);
        failing = true;
        assertThat(files.read(C, 0, ByteBuffer.allocate(1))).isZero();
        failing = false;

        assertThatThrownBy(() -> files.fsync(A)).isInstanceOf(StoreFailureException.class);
        assertThatThrownBy(() -> files.fsync(B)).isInstanceOf(StoreFailureException.class);
    }

    private void write(FileId file) {
        files.write(file, 0, ByteBuffer.allocate(1));
    }

    private Disk disk() {
        return (Disk) Proxy.newProxyInstance(
                Disk.class.getClassLoader(),
                new Class<?>[] {Disk.class},
                (proxy, method, arguments) -> file((String) arguments[0]));
    }

    private DiskFile file(String path) {
        return (DiskFile) Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {DiskFile.class}, (proxy, method, arguments) -> {
                    events.add(method.getName() + " " + path);
                    if (failing && method.getName().equals("fsync")) {
                        throw new IOException("Input/output error");
                    }
                    return method.getReturnType() == int.class ? (Object) 0 : null;
                });
    }
}
