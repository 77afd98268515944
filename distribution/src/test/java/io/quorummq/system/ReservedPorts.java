/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import io.quorummq.config.Port;
import io.quorummq.localcluster.FreePortFinder;
import io.quorummq.localcluster.PortReservation;
import io.quorummq.replication.ReplicationSettings;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;

/** Chooses ports that concurrent tests cannot take while a node starts. Only the latest reservations are kept. */
public final class ReservedPorts {
    private static final int RESERVATIONS_MAX = 16;
    private static final Queue<PortReservation> LATEST = new ArrayDeque<>();

    /** The offsets of the instance directories that earlier releases wrote, whose ports cannot be changed. */
    private static final List<Integer> RELEASE_OFFSETS = List.of(3890, 3891, 3892, 3900, 3901, 3902, 3910, 3911, 3912);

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
        for (int offset : RELEASE_OFFSETS) {
            for (var port : Port.values()) {
                reserveReleasePort(port.defaultNumber() + offset);
            }
            reserveReleasePort(ReplicationSettings.shardPort(Port.RAFT.defaultNumber() + offset, 1));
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
