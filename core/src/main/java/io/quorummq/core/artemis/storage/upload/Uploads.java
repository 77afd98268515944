/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage.upload;

import io.quorummq.core.artemis.extension.EnginePart;
import java.util.function.Supplier;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.LargeServerMessage;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.jspecify.annotations.Nullable;

/** Begins the uploads of an engine's producers. */
public interface Uploads extends EnginePart {
    /**
     * Begins an upload, which the caller must finish or abandon.
     *
     * @param destination is called only after the first chunk, which has the head of an AMQP message
     */
    Upload begin(ServerSession session, LargeServerMessage message, Supplier<Destination> destination);

    /** A destination as the producer has named it. Without an address, that of the session applies. */
    record Destination(
            @Nullable SimpleString address, @Nullable RoutingType routing) {}
}
