/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import io.quorummq.core.thread.Threads;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Resolves the host name of a member to its last known IP addresses while DNS is slow or failing. A new leader has to
 * open connections, and DNS often fails together with the old one. Other names are passed to the system's resolver.
 *
 * <p>This is the resolver of the whole process, because Ratis and gRPC look names up themselves.
 */
public final class MemberNameResolver implements InetAddressResolver {
    /** Well below the election timeout, within which a new leader must have reached its followers. */
    private static final Duration WAIT_MAX = Duration.ofMillis(50);

    private static final Map<String, KnownHost> MEMBERS = new ConcurrentHashMap<>();

    private final InetAddressResolver system;

    MemberNameResolver(InetAddressResolver system) {
        this.system = system;
    }

    /** Installs the resolver. The distribution's jar registers this service. */
    public static final class Provider extends InetAddressResolverProvider {
        @Override
        public InetAddressResolver get(Configuration configuration) {
            return new MemberNameResolver(configuration.builtinResolver());
        }

        @Override
        public String name() {
            return "QuorumMQ";
        }
    }

    /** Resolves the host name of a member, and treats it as such from now on. */
    public static InetAddress[] resolveMember(String host) throws UnknownHostException {
        var addresses = InetAddress.getAllByName(host);
        MEMBERS.computeIfAbsent(host, _ -> new KnownHost(List.of(addresses)));
        return addresses;
    }

    /** Treats the host name like any other again. */
    public static void forget(String host) {
        MEMBERS.remove(host);
    }

    @Override
    public Stream<InetAddress> lookupByName(String host, LookupPolicy policy) throws UnknownHostException {
        var member = MEMBERS.get(host);
        if (member == null) {
            return system.lookupByName(host, policy);
        }
        try {
            member.refresh(() -> lookUp(member, host, policy)).join(WAIT_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return member.addresses.stream();
    }

    private void lookUp(KnownHost member, String host, LookupPolicy policy) {
        try {
            member.addresses = system.lookupByName(host, policy).toList();
        } catch (UnknownHostException e) {
            // No static logger, because the logging library resolves names while it starts.
            LoggerFactory.getLogger(MemberNameResolver.class)
                    .debug("Cannot resolve {}; using {}", host, member.addresses, e);
        }
    }

    @Override
    public String lookupByAddress(byte[] address) throws UnknownHostException {
        return system.lookupByAddress(address);
    }

    private static final class KnownHost {
        volatile List<InetAddress> addresses;
        private @Nullable Thread lookup;

        KnownHost(List<InetAddress> addresses) {
            this.addresses = addresses;
        }

        /** Starts the lookup unless one is running, and returns the thread of the running one. */
        synchronized Thread refresh(Runnable task) {
            if (lookup == null || !lookup.isAlive()) {
                lookup = Threads.start("name-lookup", task);
            }
            return lookup;
        }
    }
}
