/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.eclipse.jetty.util.Promise;
import org.eclipse.jetty.util.SocketAddressResolver;

/**
 * An address resolver that prevents subscriptions from calling into the operator's own network. The HTTP client
 * connects only to the IP addresses returned here and does no other lookup, so the addresses that were checked are the
 * ones used.
 */
final class EndpointGuard implements SocketAddressResolver {
    private final SocketAddressResolver names;
    private final IpNetworkSet allowed;
    private final Predicate<InetAddress> own;

    /**
     * Creates a guard that checks the results of the given resolver.
     *
     * @param allowed the networks that may be called even though they are not public
     * @param own tests whether an IP address belongs to a cluster node, which must not be called even if its
     *     address is public
     */
    EndpointGuard(SocketAddressResolver names, IpNetworkSet allowed, Predicate<InetAddress> own) {
        this.names = names;
        this.allowed = allowed;
        this.own = own;
    }

    /**
     * Resolves a host name, and rejects it if any of its IP addresses is forbidden, because the owner of the name could
     * be targeting that address.
     */
    @Override
    public void resolve(
            String host, int port, Map<String, Object> context, Promise<List<InetSocketAddress>> connection) {
        names.resolve(host, port, context, new Promise<>() {
            @Override
            public void succeeded(List<InetSocketAddress> found) {
                try {
                    found.forEach(address -> require(address.getAddress()));
                } catch (RuntimeException e) {
                    connection.failed(e);
                    return;
                }
                connection.succeeded(found);
            }

            @Override
            public void failed(Throwable failure) {
                connection.failed(failure);
            }
        });
    }

    private void require(InetAddress address) {
        var meant = PublicAddresses.effectiveAddress(address);
        if (!allowed.contains(address)
                && !allowed.contains(meant)
                && (!PublicAddresses.isPublic(meant) || own.test(meant))) {
            throw new ForbiddenAddressException(address);
        }
    }

    /** Thrown when an endpoint resolves to an IP address that subscriptions must not call. */
    static final class ForbiddenAddressException extends RuntimeException {
        ForbiddenAddressException(InetAddress address) {
            super(address.getHostAddress()
                    + " is not a public address or belongs to this cluster; to allow it, add it to"
                    + " 'push-allowed-networks' in broker.xml");
        }
    }
}
