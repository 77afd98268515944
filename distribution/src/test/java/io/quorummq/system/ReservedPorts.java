/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import io.quorummq.localcluster.FreePortFinder;
import io.quorummq.localcluster.PortReservation;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;

/** Chooses ports that concurrent tests cannot take while a node starts. Only the latest reservations are kept. */
public final class ReservedPorts {
    private static final int RESERVATIONS_MAX = 16;
    private static final Queue<PortReservation> LATEST = new ArrayDeque<>();

    private ReservedPorts() {}

    /** Returns the port offset for the given number of nodes. */
    public static synchronized int offset(int nodes) throws IOException {
        if (LATEST.size() == RESERVATIONS_MAX) {
            LATEST.remove().close();
        }
        var reservation = FreePortFinder.reserve(nodes, new Random());
        LATEST.add(reservation);
        return reservation.offset();
    }
}
