/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import io.quorummq.localcluster.FreePortFinder;
import io.quorummq.localcluster.PortReservation;
import io.quorummq.upgrade.ReleaseFixtures;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.Random;

/** Chooses ports that concurrent tests cannot take while a node starts. Only the latest reservations are kept. */
public final class ReservedPorts {
    private static final int RESERVATIONS_MAX = 16;
    private static final Queue<PortReservation> LATEST = new ArrayDeque<>();

    private static final Map<Integer, DatagramSocket> RELEASE_PORTS = new HashMap<>();

    private ReservedPorts() {}

    /** Returns the port offset for the given number of nodes. */
    public static synchronized int offset(int nodes) throws IOException {
        if (LATEST.size() == RESERVATIONS_MAX) {
            LATEST.remove().close();
        }
        var reservation = reserve(nodes);
        LATEST.add(reservation);
        return reservation.offset();
    }

    /** Reserves the ports for the given number of nodes until the caller closes the result. */
    public static PortReservation reserve(int nodes) throws IOException {
        reserveReleasePorts();
        return FreePortFinder.reserve(nodes, new Random());
    }

    /** Keeps {@link FreePortFinder} from choosing the fixed ports of earlier releases, in the way of a {@link PortReservation}. */
    static synchronized void reserveReleasePorts() {
        for (var release : ReleaseFixtures.values()) {
            release.fixedPorts().forEach(ReservedPorts::reserveReleasePort);
        }
    }

    private static void reserveReleasePort(int port) {
        try {
            if (!RELEASE_PORTS.containsKey(port)) {
                RELEASE_PORTS.put(port, new DatagramSocket(port, InetAddress.getLoopbackAddress()));
            }
        } catch (SocketException reserved) {
            // Another test process has reserved it.
        }
    }
}
