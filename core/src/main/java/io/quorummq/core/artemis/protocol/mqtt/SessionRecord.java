/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.mqtt;

import java.time.Duration;
import org.apache.activemq.artemis.core.protocol.mqtt.MQTTUtil;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of an MQTT session, excluding its subscriptions and QoS 2 exchanges.
 *
 * @param id distinguishes this session from earlier ones with the same client id
 * @param owner the owning credential, or null for a session that was stored before sessions had owners; such a
 *     record is never written
 * @param silenceMax how long the client may take to connect to a new leader before it counts as disconnected
 * @param disconnectedAt the disconnect time on the cluster clock, or {@link #CONNECTED}; it is in the future while
 *     a new leader waits for the client
 */
record SessionRecord(
        long id,
        String clientId,
        @Nullable String owner,
        Duration expiry,
        Duration silenceMax,
        long disconnectedAt,
        @Nullable MqttWill will) {
    static final long CONNECTED = Long.MAX_VALUE / 2;

    static SessionRecord withoutOwner(long id, String clientId, long now) {
        var never = Duration.ofSeconds(MQTTUtil.FOUR_BYTE_INT_MAX);
        return new SessionRecord(id, clientId, null, never, Duration.ZERO, now, null);
    }

    static SessionRecord connected(long id, ConnectRequest request) {
        return new SessionRecord(
                id,
                request.clientId(),
                request.user(),
                request.expiry(),
                request.silenceMax(),
                CONNECTED,
                request.will());
    }

    SessionRecord withDisconnectedAt(long time) {
        return new SessionRecord(id, clientId, owner, expiry, silenceMax, time, will);
    }

    SessionRecord withExpiry(Duration interval) {
        return new SessionRecord(id, clientId, owner, interval, silenceMax, disconnectedAt, will);
    }

    SessionRecord withoutWill() {
        return new SessionRecord(id, clientId, owner, expiry, silenceMax, disconnectedAt, null);
    }

    boolean isExpired(long now) {
        return now >= disconnectedAt + expiry.toMillis();
    }

    /** Returns whether the will is due, which is after its delay or when the session expires, whichever comes first. */
    boolean isWillDue(long now) {
        return will != null
                && (isExpired(now) || now >= disconnectedAt + will.delay().toMillis());
    }
}
