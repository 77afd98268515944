/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.eclipse.jetty.io.AbstractConnection;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.HostPort;

/**
 * Sends {@code CONNECT} to a proxy and, once the proxy has accepted, passes the socket to the connection that talks to
 * the endpoint.
 */
final class TunnelHandshake extends AbstractConnection {
    private static final int RESPONSE_BYTES_MAX = 16 << 10;

    /** The status line and headers of the final response, after any interim ones. */
    private static final Pattern RESPONSE = Pattern.compile("(?s)(?:^|\r\n\r\n)HTTP/1\\.[01] ([2-9]\\d\\d).*?\r\n\r\n");

    private final PushProxy proxy;
    private final String target;
    private final Callable<Connection> next;
    private final Consumer<Throwable> onFailure;
    private final ByteBuffer response = BufferUtil.allocate(RESPONSE_BYTES_MAX);
    private final AtomicBoolean hasFailed = new AtomicBoolean();

    /**
     * Creates the handshake.
     *
     * @param next creates the connection that uses the tunnel
     */
    TunnelHandshake(
            EndPoint endPoint,
            Executor executor,
            PushProxy proxy,
            InetSocketAddress target,
            Callable<Connection> next,
            Consumer<Throwable> onFailure) {
        super(endPoint, executor);
        this.proxy = proxy;
        this.target = HostPort.normalizeHost(target.getAddress().getHostAddress()) + ":" + target.getPort();
        this.next = next;
        this.onFailure = onFailure;
    }

    @Override
    public void onOpen() {
        super.onOpen();
        var request = "CONNECT " + target + " HTTP/1.1\r\nHost: " + target + "\r\n"
                + proxy.authorization()
                        .map(value -> "Proxy-Authorization: " + value + "\r\n")
                        .orElse("")
                + "\r\n";
        getEndPoint().write(Callback.from(this::fillInterested, this::fail), BufferUtil.toBuffer(request));
    }

    @Override
    public void onFillable() {
        try {
            var read = getEndPoint().fill(response);
            var head = RESPONSE.matcher(BufferUtil.toString(response));
            if (head.find()) {
                if (!head.group(1).startsWith("2")) {
                    throw new IOException("the push proxy did not open a tunnel: CONNECT " + target
                            + " was rejected with status " + head.group(1));
                }
                getEndPoint().upgrade(next.call());
            } else if (read < 0 || BufferUtil.isFull(response)) {
                throw new EOFException("the push proxy sent no valid response to CONNECT " + target);
            } else {
                fillInterested();
            }
        } catch (Exception e) {
            fail(e);
        }
    }

    @Override
    public boolean onIdleExpired(TimeoutException timeout) {
        fail(timeout);
        return false;
    }

    @Override
    public void onFillInterestedFailed(Throwable cause) {
        fail(cause);
    }

    private void fail(Throwable cause) {
        if (hasFailed.compareAndSet(false, true)) {
            getEndPoint().close(cause);
            onFailure.accept(cause);
        }
    }
}
