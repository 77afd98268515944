/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.identity.Member;
import io.quorummq.replication.peer.MemberNameResolver;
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
 * Reconnects to a member whose host name resolves to a new IP address. Ratis connections have no keep-alive, so a
 * connection to a machine that has disappeared would stay in use until TCP times out, about fifteen minutes later.
 */
final class MemberAddressMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(MemberAddressMonitor.class);

    private final HostResolver resolver;
    private final Consumer<Member> reconnect;
    private final Map<Member, List<InetAddress>> known = new HashMap<>();

    /** Resolves a host name to its IP addresses. */
    interface HostResolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    MemberAddressMonitor(HostResolver resolver, Consumer<Member> reconnect) {
        this.resolver = resolver;
        this.reconnect = reconnect;
    }

    static MemberAddressMonitor of(RaftServer server) {
        var connections = ((RaftServerRpcWithProxy<?, ?>) server.getServerRpc()).getProxies();
        return new MemberAddressMonitor(
                MemberNameResolver::resolveMember,
                member -> connections.resetProxy(RaftPeerId.valueOf(member.id().toString())));
    }

    /**
     * Resolves the members' host names and reconnects where they have changed. Must be called periodically, by a single
     * thread that may block on DNS and on closing connections.
     */
    void checkAddresses(List<Member> members) {
        known.keySet().stream()
                .filter(member -> !members.contains(member))
                .forEach(removed -> MemberNameResolver.forget(removed.host()));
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
