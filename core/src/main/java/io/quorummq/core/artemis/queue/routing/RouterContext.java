/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.routing;

import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.jspecify.annotations.Nullable;

/** The context that the router passes to Artemis, which carries the {@link Routing} to every step and divert. */
public final class RouterContext extends RoutingContextImpl {
    /** Null between two sends of a session. */
    @Nullable
    Routing routing;

    /** A session, which has one context for all its sends, so that Artemis can reuse the queues of the previous message. */
    public interface Owner {
        RouterContext routerContext();
    }

    public RouterContext() {
        super(null);
    }

    /** Creates a context for one message, with the settings of a caller or a divert. */
    RouterContext(RoutingContext settings) {
        super(settings.getTransaction());
        setAddress(settings.getAddress());
        setRoutingType(settings.getRoutingType());
        setMirrorOption(settings.getMirrorOption());
        sendAs(settings);
    }

    /** Takes the settings that a protocol chooses for its producers. Artemis' session sets the others. */
    void sendAs(RoutingContext settings) {
        setDuplicateDetection(settings.isDuplicateDetection());
        setServerSession(settings.getServerSession());
    }
}
