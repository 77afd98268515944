/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.config.Port;
import io.quorummq.localcluster.LocalNode;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;

/**
 * A set of AMQP connections that send the SASL header and never log in. The fault-injection test
 * uses them to check that a node limits such connections.
 */
final class UnauthenticatedSockets implements AutoCloseable {
    private static final byte[] SASL_HEADER = {'A', 'M', 'Q', 'P', 3, 1, 0, 0};
    private static final int RESPONSE_MILLIS_MAX = 60_000;
    private static final int BATCH = 50;

    /** The heap that one connection is assumed to take. A node must close connections before they fill its heap. */
    private static final long CONNECTION_BYTES = 52 << 10;

    /** The node has a limit if it closes this many while the number of open connections does not grow. */
    private static final int CLOSED_MIN = 500;

    private final LocalNode node;
    private final List<SocketChannel> open = new ArrayList<>();
    private final ByteBuffer discarded = ByteBuffer.allocate(1024);

    UnauthenticatedSockets(LocalNode node) {
        this.node = node;
    }

    /** Opens connections until the node closes as many as it accepts. Returns a line for the report. */
    String openUntilLimited() throws IOException {
        var openMax = (long) node.metric("quorummq_memory_budget_bytes") / CONNECTION_BYTES;
        var opened = 0;
        var mostOpen = 0;
        for (var sinceGrowth = 0; sinceGrowth < CLOSED_MIN; sinceGrowth += BATCH) {
            for (var i = 0; i < BATCH; i++, opened++) {
                openOne();
            }
            forgetClosed();
            if (open.size() > openMax) {
                throw new FaultFailure(node.label() + " keeps " + open.size()
                        + " unauthenticated connections open; it should close those beyond " + openMax);
            }
            if (open.size() > mostOpen) {
                mostOpen = open.size();
                sinceGrowth = 0;
            }
        }
        return "%d unauthenticated connections, of which %s kept at most %d open"
                .formatted(opened, node.label(), mostOpen);
    }

    /**
     * Opens a connection and waits for the node to respond or close it, so that a connection still waiting to be
     * accepted is not counted.
     */
    private void openOne() throws IOException {
        var channel = SocketChannel.open(node.socketAddress(Port.AMQP));
        open.add(channel);
        channel.socket().setSoTimeout(RESPONSE_MILLIS_MAX);
        try {
            channel.write(ByteBuffer.wrap(SASL_HEADER));
            var _ = channel.socket().getInputStream().read();
            channel.configureBlocking(false);
        } catch (SocketTimeoutException noResponse) {
            throw noResponse;
        } catch (IOException closedByNode) {
            channel.close();
        }
    }

    private void forgetClosed() throws IOException {
        for (var channel : open) {
            if (isClosedByNode(channel)) {
                channel.close();
            }
        }
        open.removeIf(channel -> !channel.isOpen());
    }

    private boolean isClosedByNode(SocketChannel channel) {
        try {
            int read;
            do {
                read = channel.read(discarded.clear());
            } while (read > 0);
            return read < 0;
        } catch (IOException reset) {
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        for (var channel : open) {
            channel.close();
        }
    }
}
