/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.quorummq.core.thread.Threads;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.ExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP server that receives the messages that the topic of the fault-injection test
 * pushes to HTTP subscriptions, on the IP address at which the nodes reach this machine. A response can be lost, in
 * which case the message is pushed again.
 */
final class PushEndpoint implements AutoCloseable {
    private static final int TAKEN = 204;
    private static final int REFUSED = 503;

    private final ExecutorService threads = Threads.cached("torture-endpoint");
    private final URI node;
    private final ConsumerControl shift;
    private final LoadRecorders witness;
    private @Nullable HttpServer server;
    private volatile boolean isFailing;

    /**
     * Creates the endpoint without opening it.
     *
     * @param node any endpoint of the cluster
     */
    PushEndpoint(URI node, ConsumerControl shift, LoadRecorders witness) {
        this.node = node;
        this.shift = shift;
        this.witness = witness;
    }

    void open() throws IOException {
        var opened = HttpServer.create(new InetSocketAddress(localAddressFor(node), 0), 0);
        for (var subscription : LoadSubscription.values()) {
            opened.createContext("/" + subscription.label(), exchange -> handle(subscription, exchange));
        }
        opened.setExecutor(threads);
        opened.start();
        server = opened;
    }

    /**
     * Returns the local IP address that routes to the node. Connecting a datagram socket only looks up the route and
     * sends nothing.
     */
    private static InetAddress localAddressFor(URI node) throws IOException {
        try (var socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(node.getHost(), node.getPort()));
            return socket.getLocalAddress();
        }
    }

    /** Returns the URL to which the given subscription's messages are pushed. */
    String urlOf(LoadSubscription subscription) {
        if (server == null) {
            throw new IllegalStateException("the push endpoint is not open, so it has no URL for subscriptions yet");
        }
        var address = server.getAddress();
        return "http://" + address.getHostString() + ":" + address.getPort() + "/" + subscription.label();
    }

    /** Sets whether all messages for {@link LoadSubscription#PUSH_FAILING} are rejected. */
    void failing(boolean failing) {
        isFailing = failing;
    }

    boolean isFailing() {
        return isFailing;
    }

    private void handle(LoadSubscription subscription, HttpExchange exchange) throws IOException {
        try (exchange) {
            var body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            if (subscription == LoadSubscription.PUSH_FAILING && isFailing) {
                exchange.sendResponseHeaders(REFUSED, -1);
                return;
            }
            recordDelivery(subscription, ReceivedLoadMessage.of(body).as(subscription::copyOf));
            exchange.sendResponseHeaders(TAKEN, -1);
        }
    }

    private void recordDelivery(LoadSubscription subscription, ReceivedLoadMessage received) {
        var history = witness.history();
        var name = received.name();
        shift.received();
        if (name == null) {
            history.corrupt(subscription.label(), received.body());
        } else {
            history.received(subscription.label(), name, history.now(), null);
            history.deleting(subscription.label(), List.of(name));
        }
    }

    @Override
    public void close() {
        if (server != null) {
            server.stop(0);
        }
        threads.shutdownNow();
    }
}
