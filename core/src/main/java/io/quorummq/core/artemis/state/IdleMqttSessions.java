/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.state;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerSessionPlugin;

/**
 * Discards the oldest persistent MQTT sessions that have no client, no subscription and no pending will, when there are too many.
 * Sessions with subscriptions have queues, and so are covered by the limit on queues. This class uses reflection because the
 * module does not depend on MQTT.
 */
final class IdleMqttSessions implements ActiveMQServerSessionPlugin {
    private static final String MANAGER = "org.apache.activemq.artemis.core.protocol.mqtt.MQTTStateManager";
    /** The state keeps its last connection and that connection's sessions reachable. */
    private static final int SESSION_BYTES = 8192;

    private final ActiveMQServer server;
    private final long sessionsMax;
    private final AtomicLong closed = new AtomicLong();

    IdleMqttSessions(ActiveMQServer server, long bytesMax) {
        this.server = server;
        this.sessionsMax = Math.max(1, bytesMax / SESSION_BYTES);
    }

    /** The sessions are examined rarely, so up to twice the limit may exist in between. */
    @Override
    public void afterCloseSession(ServerSession session, boolean failed) {
        if ("MQTT".equals(session.getRemotingConnection().getProtocolName())
                && closed.incrementAndGet() % sessionsMax == 0
                && server.isStarted()) {
            try {
                discardOldest();
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("this version of Artemis' MQTT protocol is not supported", e);
            }
        }
    }

    private void discardOldest() throws ReflectiveOperationException {
        var kind = Class.forName(MANAGER);
        var manager = kind.getMethod("getInstance", ActiveMQServer.class).invoke(null, server);
        var connected = (Map<?, ?>) get(manager, "getConnectedClients");
        var idle = new ArrayList<Idle>();
        for (var session : ((Map<?, ?>) get(manager, "getSessionStates")).entrySet()) {
            if (!connected.containsKey(session.getKey()) && isIdle(session.getValue())) {
                idle.add(new Idle(session.getKey(), (long) get(session.getValue(), "getDisconnectedTime")));
            }
        }
        idle.sort(Comparator.comparingLong(Idle::since));
        for (var session : idle.subList(0, (int) Math.max(0, idle.size() - sessionsMax))) {
            if (!connected.containsKey(session.clientId())) {
                kind.getMethod("removeSessionState", String.class).invoke(manager, session.clientId());
            }
        }
    }

    private static boolean isIdle(Object state) throws ReflectiveOperationException {
        var hasDelayedWill = (boolean) get(state, "isWill")
                && (boolean) get(state, "isFailed")
                && ((Number) get(state, "getWillDelayInterval")).longValue() > 0;
        return !(boolean) get(state, "isAttached")
                && !hasDelayedWill
                && ((Collection<?>) get(state, "getSubscriptions")).isEmpty();
    }

    private static Object get(Object target, String getter) throws ReflectiveOperationException {
        return target.getClass().getMethod(getter).invoke(target);
    }

    private record Idle(Object clientId, long since) {}
}
