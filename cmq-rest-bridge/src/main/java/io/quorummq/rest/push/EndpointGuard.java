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
 * Keeps subscriptions from calling into the operator's own network. The HTTP client connects to the addresses that it gets here and
 * asks nobody else, so that what was checked is what is used.
 */
final class EndpointGuard implements SocketAddressResolver {
    private final SocketAddressResolver names;
    private final Networks allowed;
    private final Predicate<InetAddress> own;

    /**
     * Guards what this resolver finds.
     *
     * @param allowed may be called although it is not public
     * @param own is an address of the cluster's nodes, which may not be called although it is public
     */
    EndpointGuard(SocketAddressResolver names, Networks allowed, Predicate<InetAddress> own) {
        this.names = names;
        this.allowed = allowed;
        this.own = own;
    }

    /** One forbidden address forbids the whole name: who owns it could mean that one. */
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
        var meant = PublicAddresses.meant(address);
        if (!allowed.contain(address)
                && !allowed.contain(meant)
                && (!PublicAddresses.include(meant) || own.test(meant))) {
            throw new ForbiddenAddressException(address);
        }
    }

    /** The endpoint is where subscriptions may not call. */
    static final class ForbiddenAddressException extends RuntimeException {
        ForbiddenAddressException(InetAddress address) {
            super(address.getHostAddress()
                    + " is not a public address or belongs to this cluster; to allow it, add it to"
                    + " 'push-allowed-networks' in broker.xml");
        }
    }
}
