/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import io.quorummq.config.Port;
import io.quorummq.replication.ReplicationSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** Finds unused ports on this machine for the nodes of a test cluster. */
public final class FreePortFinder {
    private static final int PORT_MAX = 65_535;
    private static final int TRIES_MAX = 1000;

    private FreePortFinder() {}

    /**
     * Returns a port offset at which all ports of the given number of nodes are currently free. Each node's ports are
     * one higher than those of the previous node.
     */
    public static int offset(int nodes, RandomGenerator random) throws IOException {
        try (var reservation = reserve(nodes, random)) {
            return reservation.offset();
        }
    }

    /** Works like {@link #offset}, and keeps later searches from choosing the ports until the result is closed. */
    public static PortReservation reserve(int nodes, RandomGenerator random) throws IOException {
        var highest = usual().max().orElseThrow();
        var ports = usual().flatMap(port -> IntStream.range(port, port + nodes)).toArray();
        for (int i = 0; i < TRIES_MAX; i++) {
            var offset = random.nextInt(1, PORT_MAX - highest - nodes);
            var reservation = PortReservation.tryReserve(ports, offset).orElse(null);
            if (reservation != null) {
                if (areFree(offset, nodes)) {
                    return reservation;
                }
                reservation.close();
            }
        }
        throw new ClusterFailure("no free ports were found for the test cluster in " + TRIES_MAX + " attempts");
    }

    private static IntStream usual() {
        return IntStream.concat(
                Arrays.stream(Port.values()).mapToInt(Port::defaultNumber),
                // The standby port follows those of the shards.
                IntStream.rangeClosed(1, ReplicationSettings.SHARDS_MAX)
                        .map(shard -> ReplicationSettings.shardPort(Port.RAFT.defaultNumber(), shard)));
    }

    /** Returns whether all ports of the given number of nodes are free at the given offset. */
    public static boolean areFree(int offset, int nodes) throws IOException {
        var held = new ArrayList<ServerSocket>();
        try {
            for (var port : usual().toArray()) {
                for (int n = 0; n < nodes; n++) {
                    var socket = new ServerSocket();
                    held.add(socket);
                    socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port + offset + n));
                }
            }
            return true;
        } catch (IOException inUse) {
            return false;
        } finally {
            for (var socket : held) {
                socket.close();
            }
        }
    }
}
