/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

/** Tells a {@link Gateway} what to do with the client connections of a shard. */
public sealed interface Route {
    /** Passes connections to this node's engine, and holds them while that engine is not open. */
    Route LOCAL = Fixed.LOCAL;

    /** Accepts connections and holds them until another route is set. */
    Route HOLD = Fixed.HOLD;

    /** Closes new connections, so that clients try another node. If all shards have this route, the ports close. */
    Route CLOSED = Fixed.CLOSED;

    /** Relays connections to the given relay port, and holds them while that node does not accept them. */
    static Route relay(String host, int port) {
        return new Relay(host, port);
    }

    /** The routes that have no parameters. */
    enum Fixed implements Route {
        LOCAL,
        HOLD,
        CLOSED
    }

    /** The route to the relay port of another node. */
    record Relay(String host, int port) implements Route {
        @Override
        public String toString() {
            return host + ":" + port;
        }
    }
}
