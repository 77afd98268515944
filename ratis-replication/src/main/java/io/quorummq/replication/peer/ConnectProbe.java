/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import io.quorummq.core.thread.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a broken network from a slow process, by opening TCP connections and sending nothing. The other side's kernel
 * answers these however busy the process is, and only if packets pass in both directions.
 */
public final class ConnectProbe {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectProbe.class);

    /** One answer is enough, so the loss of a few packets does not count. */
    private static final int ATTEMPTS = 6;

    private ConnectProbe() {}

    /**
     * Returns whether the packets to or from a port are dropped. A refusal is an answer, and a local error gives false.
     * Takes up to the timeout, over the first half of which the attempts are spread.
     */
    public static CompletableFuture<Boolean> isDropped(NodeAddress port, Duration timeout) {
        return CompletableFuture.supplyAsync(
                () -> isDropped(port.host(), port.port(), timeout), task -> Threads.start("connect-probe", task));
    }

    private static boolean isDropped(String host, int port, Duration timeout) {
        var attempts = new ArrayList<SocketChannel>();
        try (var selector = Selector.open()) {
            var address = new InetSocketAddress(host, port);
            while (attempts.size() < ATTEMPTS) {
                var attempt = SocketChannel.open();
                attempts.add(attempt);
                attempt.configureBlocking(false);
                if (attempt.connect(address)) {
                    return false;
                }
                attempt.register(selector, SelectionKey.OP_CONNECT);
                var wait = attempts.size() < ATTEMPTS ? timeout.dividedBy(2 * (ATTEMPTS - 1)) : timeout.dividedBy(2);
                if (selector.select(Math.max(1, wait.toMillis())) > 0) {
                    return false;
                }
            }
            return selector.selectNow() == 0 && !Thread.currentThread().isInterrupted();
        } catch (IOException | UnresolvedAddressException e) {
            LOG.debug("Failed to connect to {}:{}", host, port, e);
            return false;
        } finally {
            attempts.forEach(ConnectProbe::close);
        }
    }

    private static void close(SocketChannel attempt) {
        try {
            attempt.close();
        } catch (IOException e) {
            LOG.debug("Failed to close a connection attempt", e);
        }
    }
}
