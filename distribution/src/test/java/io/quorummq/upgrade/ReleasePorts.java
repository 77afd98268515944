/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The exclusive use of the fixed ports of a release's instances, among the tests of this and other processes. */
public final class ReleasePorts implements AutoCloseable {
    /** A file lock does not make the threads of one process wait for each other. */
    private static final Map<ReleaseFixtures, Semaphore> IN_THIS_PROCESS = new ConcurrentHashMap<>();

    private final Semaphore permit;
    private final FileChannel file;

    /** Waits until no other test uses the ports. */
    public ReleasePorts(ReleaseFixtures release) throws IOException, InterruptedException {
        permit = IN_THIS_PROCESS.computeIfAbsent(release, any -> new Semaphore(1, true));
        if (!permit.tryAcquire(10, TimeUnit.MINUTES)) {
            throw new IllegalStateException("another test has not released the ports of " + release);
        }
        try {
            // Another user's file would not be writable.
            var name = "quorummq-" + release + "-" + System.getProperty("user.name") + ".lock";
            file = FileChannel.open(
                    Path.of(System.getProperty("java.io.tmpdir"), name),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE);
            file.lock();
        } catch (IOException e) {
            permit.release();
            throw e;
        }
    }

    @Override
    public void close() throws IOException {
        try {
            file.close();
        } finally {
            permit.release();
        }
    }
}
