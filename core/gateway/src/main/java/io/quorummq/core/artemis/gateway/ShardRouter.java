/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The route of one shard, its local acceptors and its relayed connections. No method blocks. */
final class ShardRouter {
    private final int number;
    private final Runnable onChange;
    private final Map<String, LocalAcceptor> acceptors = new ConcurrentHashMap<>();
    private final Set<RelayPipe> relayed = ConcurrentHashMap.newKeySet();
    private volatile Route route = Route.CLOSED;

    /**
     * Creates a router with the route {@link Route#CLOSED}.
     *
     * @param onChange called when held connections may have somewhere to go
     */
    ShardRouter(int number, Runnable onChange) {
        this.number = number;
        this.onChange = onChange;
    }

    /** Returns the name of the shard in a {@link RelayRequest}. */
    String relayName() {
        return number == 0 ? "" : Integer.toString(number);
    }

    Route route() {
        return route;
    }

    void route(Route changed) {
        route = changed;
        relayed.stream()
                .filter(pipe -> !pipe.route().equals(changed) && !pipe.isFinishing())
                .forEach(RelayPipe::abort);
        onChange.run();
    }

    /** Closes the route for new connections, and keeps those that are relayed. */
    void stopAccepting() {
        route = Route.CLOSED;
        onChange.run();
    }

    boolean hasRelays() {
        return !relayed.isEmpty();
    }

    void add(LocalAcceptor acceptor) {
        acceptors.put(acceptor.getName(), acceptor);
        onChange.run();
    }

    void remove(LocalAcceptor acceptor) {
        acceptors.remove(acceptor.getName(), acceptor);
    }

    /** Returns the acceptor to which connections are routed, or null if they are not routed to an open local engine. */
    @SuppressWarnings("ReferenceEquality")
    @Nullable
    LocalAcceptor localAcceptor(String name) {
        return route == Route.LOCAL ? acceptors.get(name) : null;
    }

    Collection<LocalAcceptor> acceptors() {
        return acceptors.values();
    }

    void add(RelayPipe pipe) {
        relayed.add(pipe);
        if (!pipe.route().equals(route)) {
            pipe.abort();
        }
    }

    void remove(RelayPipe pipe) {
        relayed.remove(pipe);
    }

    int openRelayCount() {
        return (int) relayed.stream().filter(RelayPipe::isOpen).count();
    }
}
