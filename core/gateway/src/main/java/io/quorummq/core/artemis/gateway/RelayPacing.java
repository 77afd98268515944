/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Lets the protocol of a relayed connection tell the relaying node whether the client is streaming, so that the relaying
 * node batches the reads in the leader's place.
 */
public final class RelayPacing {
    private static final AttributeKey<RelayPacing> KEY = AttributeKey.valueOf(RelayPacing.class, "pacing");

    private volatile BooleanSupplier streaming = () -> false;

    private RelayPacing() {}

    /** Declares that the relaying node of this channel follows {@link #isStreaming}. */
    public static RelayPacing install(Channel channel) {
        var pacing = new RelayPacing();
        channel.attr(KEY).set(pacing);
        return pacing;
    }

    /** Returns an empty result if the client is connected directly, or its relay does not get this information. */
    public static Optional<RelayPacing> of(Channel channel) {
        return Optional.ofNullable(channel.attr(KEY).get());
    }

    public void detectWith(BooleanSupplier isStreaming) {
        streaming = isStreaming;
    }

    /** Returns whether a pause in reading would batch the client's writes without slowing it down. */
    public boolean isStreaming() {
        return streaming.getAsBoolean();
    }
}
