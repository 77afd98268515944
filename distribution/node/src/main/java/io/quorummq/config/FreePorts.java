/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/** Ports that nobody on this machine uses now. All are held until the last is found, so that no two are alike. */
final class FreePorts implements AutoCloseable {
    private final List<Socket> held = new ArrayList<>();

    /** Free on every address of this machine. Nobody listens there meanwhile: no client is let in by mistake. */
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
