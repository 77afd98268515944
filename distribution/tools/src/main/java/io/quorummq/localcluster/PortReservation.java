/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Keeps {@link FreePortFinder}, in any process, from choosing ports that a node does not listen on yet or while it
 * restarts. It binds the UDP ports with the same numbers, which leaves the TCP ports available to the node.
 */
public final class PortReservation implements AutoCloseable {
    private final int offset;
    private final List<DatagramSocket> sockets = new ArrayList<>();

    private PortReservation(int offset) {
        this.offset = offset;
    }

    /** Reserves all of the given ports plus the offset, or none if one of them is already reserved. */
    static Optional<PortReservation> tryReserve(int[] ports, int offset) {
        var reservation = new PortReservation(offset);
        try {
            for (var port : ports) {
                reservation.sockets.add(new DatagramSocket(port + offset, InetAddress.getLoopbackAddress()));
            }
            return Optional.of(reservation);
        } catch (SocketException reserved) {
            reservation.close();
            return Optional.empty();
        }
    }

    /** Returns the offset of the reserved ports from the default ports. */
    public int offset() {
        return offset;
    }

    @Override
    public void close() {
        sockets.forEach(DatagramSocket::close);
    }
}
