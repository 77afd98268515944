/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds unused ports on this machine. Each port stays reserved until this object is closed, so that no port is returned
 * twice.
 */
final class FreePortAllocator implements AutoCloseable {
    private final List<Socket> held = new ArrayList<>();

    /**
     * Returns a port that is free on all local addresses. The port is bound but not listened on, so that no client can
     * connect by mistake.
     */
    int next() {
        var socket = new Socket();
        held.add(socket);
        try {
            socket.bind(new InetSocketAddress(0));
        } catch (IOException e) {
            throw new ConfigurationException("cannot find a free port: " + e.getMessage(), e);
        }
        return socket.getLocalPort();
    }

    @Override
    public void close() {
        for (var socket : held) {
            try {
                socket.close();
            } catch (IOException e) {
                throw new ConfigurationException("cannot release a reserved port: " + e.getMessage(), e);
            }
        }
    }
}
