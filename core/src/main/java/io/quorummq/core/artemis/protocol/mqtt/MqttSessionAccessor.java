/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import io.netty.handler.codec.mqtt.MqttMessage;
import io.quorummq.core.artemis.extension.ArtemisFields;
import java.util.List;
import org.apache.activemq.artemis.api.core.ActiveMQRemoteDisconnectException;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTConnection;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTProtocolHandler;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTSession;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTSessionCallback;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTSessionState;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTVersion;
import org.apache.activemq.artemis.core.remoting.CloseListener;
import org.apache.activemq.artemis.core.remoting.FailureListener;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.impl.ServerSessionImpl;
import org.apache.activemq.artemis.utils.actors.Actor;

/** Provides access to the package-private state that Artemis keeps for one MQTT connection. */
final class MqttSessionAccessor {
    /** The expiry interval with which Artemis keeps a session when its connection ends. */
    static final int NEVER_EXPIRES = -1;

    private final MQTTSession session;
    private final MQTTConnection connection;
    private final Actor<MqttMessage> actor;
    private final List<FailureListener> cleanup;
    private final EscapedSlashes slashes;

    /** Wraps a connection that has just been created and takes over its cleanup. */
    @SuppressWarnings("unchecked") // The cast matches the field's declaration in Artemis.
    MqttSessionAccessor(MQTTProtocolHandler handler, MQTTConnection connection, EscapedSlashes slashes) {
        this.slashes = slashes;
        this.session = (MQTTSession) ArtemisFields.MQTT_SESSION.get(handler);
        this.actor = (Actor<MqttMessage>) ArtemisFields.MQTT_ACTOR.get(handler);
        this.connection = connection;
        this.cleanup = connection.removeFailureListeners();
    }

    MQTTSession session() {
        return session;
    }

    MQTTConnection connection() {
        return connection;
    }

    EscapedSlashes slashes() {
        return slashes;
    }

    MQTTSessionState state() {
        return (MQTTSessionState) ArtemisFields.MQTT_STATE.get(session);
    }

    /** Returns the server session, which exists once Artemis has accepted CONNECT. */
    ServerSessionImpl serverSession() {
        return (ServerSessionImpl) ArtemisFields.MQTT_SERVER_SESSION.get(session);
    }

    boolean isMqtt5() {
        return session.getVersion() == MQTTVersion.MQTT_5;
    }

    /** Replaces the delivery callback. Must be called before Artemis processes CONNECT. */
    void deliverThrough(MQTTSessionCallback callback) {
        ArtemisFields.MQTT_CALLBACK.set(session, callback);
    }

    /** Queues the packet to be processed after all packets received so far. */
    void enqueue(MqttMessage packet) {
        actor.act(packet);
    }

    /**
     * Keeps the consumers open until {@link #stop}, so that acknowledgements received before the connection closed
     * still take effect.
     */
    void deferCleanup() {
        connection.setFailureListeners(connection.getFailureListeners().stream()
                .filter(listener -> !(listener instanceof ServerSession))
                .toList());
    }

    /** Notifies the connection's close listeners, which Artemis never does for an MQTT connection. */
    void notifyClosed() {
        connection.removeCloseListeners().forEach(CloseListener::connectionClosed);
    }

    /** Closes the consumers and the connection. Does nothing if Artemis has done so already. */
    void stop() {
        cleanup.forEach(listener -> listener.connectionFailed(new ActiveMQRemoteDisconnectException(), false));
    }
}
