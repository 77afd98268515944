/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.plugin;

import java.util.Set;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.RoutingContext;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerPlugin;

/** An Artemis plugin that rejects every message to the destinations of {@link Senders}. */
public final class RejectingArtemisPlugin implements ActiveMQServerPlugin {
    @Override
    public void beforeMessageRoute(Message message, RoutingContext context, boolean direct, boolean rejectDuplicates)
            throws ActiveMQException {
        if (Set.of("here", "half-messages", Senders.TOPIC).contains(message.getAddress())) {
            throw new ActiveMQIllegalStateException("the property schema is missing");
        }
    }
}
