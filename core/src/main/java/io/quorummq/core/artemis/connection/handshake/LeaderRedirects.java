/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.connection.handshake;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.quorummq.core.artemis.gateway.RedirectAddress;
import io.quorummq.core.memory.BoundedMap;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which relayed clients of one acceptor are asked to connect to this node directly. A client that returns through
 * a relay instead could not follow the redirect, and is served, so that a wrong address locks no client out.
 */
public final class LeaderRedirects {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderRedirects.class);
    private static final AttributeKey<Arrival> ARRIVAL = AttributeKey.valueOf(LeaderRedirects.class, "arrival");
    private static final int REMEMBERED_MAX = 10_000;

    private final RedirectAddress address;

    /** The hash codes of the IDs of the clients that have been redirected and have not returned yet, oldest first. */
    private final Set<Integer> redirected = Collections.newSetFromMap(BoundedMap.fifo(REMEMBERED_MAX));

    private boolean hasWarned;

    private record Arrival(LeaderRedirects redirects, boolean isRelayed) {}

    public LeaderRedirects(RedirectAddress address) {
        this.address = address;
    }

    /** Makes a new connection of the acceptor subject to {@link #decide}. */
    public void register(Channel channel, boolean isRelayed) {
        channel.attr(ARRIVAL).set(new Arrival(this, isRelayed));
    }

    /** Returns where to send a client that has logged in, or an empty result if it is to be served on this connection. */
    public static Optional<RedirectAddress> decide(Channel channel, String clientId) {
        return Optional.ofNullable(channel.attr(ARRIVAL).get())
                .filter(arrival -> arrival.redirects().shouldRedirect(clientId.hashCode(), arrival.isRelayed()))
                .map(arrival -> arrival.redirects().address);
    }

    private synchronized boolean shouldRedirect(Integer client, boolean isRelayed) {
        var hasReturned = redirected.remove(client);
        if (hasReturned && isRelayed && !hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "An AMQP client that was redirected to {} has returned through another node, and is relayed. Check that clients can reach this amqpRedirectAddress and follow redirects. This is logged only once.",
                    address);
        }
        if (hasReturned || !isRelayed) {
            return false;
        }

        return redirected.add(client);
    }
}
