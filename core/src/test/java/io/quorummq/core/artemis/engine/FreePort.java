/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Allocates ports for servers that tests stop and restart. The ports are below the ephemeral range, so that no client
 * socket can take one in the meantime.
 */
public final class FreePort {
    private static final int FIRST = 20_000;
    private static final int COUNT = 12_000;
    private static final int RESERVED_MAX = 64;

    /** UDP sockets with the numbers of the latest ports, which keep other test processes from choosing them. */
    private static final Queue<DatagramSocket> RESERVED = new ArrayDeque<>();

    private static int next = ThreadLocalRandom.current().nextInt(COUNT);

    private FreePort() {}

    /** Returns a free port that has not been returned before. */
    public static synchronized int next() {
        for (var tried = 0; tried < COUNT; tried++) {
            next = (next + 1) % COUNT;
            try (var socket = new ServerSocket(FIRST + next, 1, InetAddress.getLoopbackAddress())) {
                RESERVED.add(new DatagramSocket(socket.getLocalPort(), InetAddress.getLoopbackAddress()));
                if (RESERVED.size() > RESERVED_MAX) {
                    RESERVED.remove().close();
                }
                return socket.getLocalPort();
            } catch (IOException taken) {
                // Try the next port.
            }
        }
        throw new IllegalStateException("no port is free");
    }
}
