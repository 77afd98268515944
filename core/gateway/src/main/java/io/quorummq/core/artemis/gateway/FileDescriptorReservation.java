/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reserves the lowest free file descriptors, so that listening sockets opened in the meantime get higher descriptors
 * than later client connections.
 *
 * <p>When a process is killed, Linux closes its files from the highest descriptor down. A client that is disconnected
 * first would reconnect to a port that is about to close, and the Artemis client would then wait for its full
 * {@code callTimeout}.
 */
final class FileDescriptorReservation {
    private static final Logger LOG = LoggerFactory.getLogger(FileDescriptorReservation.class);
    private static final Path NOTHING = Path.of("/dev/null");
    private static final int MOST = 1_000;
    /**
     * The divisor that limits the reservation to a fraction of the free descriptors, because other threads need some
     * in the meantime.
     */
    private static final int SHARE = 4;

    private final List<FileChannel> held = new ArrayList<>();

    private FileDescriptorReservation() {}

    /** Reserves the descriptors. Reserves none on non-Unix systems. */
    static FileDescriptorReservation reserve() {
        var low = new FileDescriptorReservation();
        if (Files.isReadable(NOTHING)
                && ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            var free = system.getMaxFileDescriptorCount() - system.getOpenFileDescriptorCount();
            try {
                for (int i = 0; i < Math.min(MOST, free / SHARE); i++) {
                    low.held.add(FileChannel.open(NOTHING));
                }
            } catch (IOException e) {
                LOG.debug("Reserved only {} file descriptors", low.held.size(), e);
            }
        }
        return low;
    }

    void release() {
        for (var channel : held) {
            try {
                channel.close();
            } catch (IOException e) {
                LOG.debug("Failed to release a reserved file descriptor", e);
            }
        }
    }
}
