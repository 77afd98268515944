/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.identity.Member;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects anew to a member whose name has got another address. Ratis' connections have no keep-alive: one to a machine that has
 * vanished would be used until TCP gives up, a quarter of an hour later.
 */
final class MovedMembers {
    private static final Logger LOG = LoggerFactory.getLogger(MovedMembers.class);

    private final Resolver resolver;
    private final Consumer<Member> reconnect;
    private final Map<Member, List<InetAddress>> known = new HashMap<>();

    /** Finds the addresses of a host. */
    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    MovedMembers(Resolver resolver, Consumer<Member> reconnect) {
        this.resolver = resolver;
        this.reconnect = reconnect;
    }

    static MovedMembers of(RaftServer server) {
        var connections = ((RaftServerRpcWithProxy<?, ?>) server.getServerRpc()).getProxies();
        return new MovedMembers(
                InetAddress::getAllByName,
                member -> connections.resetProxy(RaftPeerId.valueOf(member.id().toString())));
    }

    /** To be called now and then, by one thread that may wait for DNS and for connections to close. */
    void look(List<Member> members) {
        known.keySet().retainAll(members);
        for (var member : members) {
            try {
                var now = List.of(resolver.resolve(member.host()));
                var before = known.put(member, now);
                if (before != null && !now.containsAll(before)) {
                    LOG.info("Node {} now resolves to {}; reconnecting", member.label(), now);
                    reconnect.accept(member);
                }
            } catch (UnknownHostException e) {
                LOG.debug(
                        "Cannot resolve the host name of node {}; keeping its existing connections", member.label(), e);
            }
        }
    }
}
