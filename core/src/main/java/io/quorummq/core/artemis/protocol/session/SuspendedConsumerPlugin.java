/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.extension.SessionChannels;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.api.core.Interceptor;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.ServerSessionPacketHandler;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionCreateConsumerMessage;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/** Tells the {@link SuspendedConsumers} of each core session about its client's requests for consumers, and about new queues. */
public final class SuspendedConsumerPlugin implements Interceptor, ActiveMQServerQueuePlugin {
    /** The open sessions that have ever suspended or restored a consumer. */
    private final Set<SuspendedConsumers> sessions = ConcurrentHashMap.newKeySet();

    @Override
    public boolean intercept(Packet packet, RemotingConnection connection) {
        if (packet instanceof SessionCreateConsumerMessage request) {
            var channel = SessionChannels.of(packet, connection);
            if (channel.getHandler() instanceof ServerSessionPacketHandler handler
                    && handler.getSession() instanceof TenantSession session) {
                session.suspended().expect(request, channel, this);
            }
        }
        return true;
    }

    void add(SuspendedConsumers session) {
        sessions.add(session);
    }

    void remove(SuspendedConsumers session) {
        sessions.remove(session);
    }

    @Override
    public void afterCreateQueue(Queue queue) {
        sessions.forEach(session -> session.onQueueCreated(queue.getName()));
    }
}
