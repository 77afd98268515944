/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.send;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.artemis.connection.flow.IncomingFlowControl;
import io.quorummq.core.memory.MemoryAlarm;
import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.RateLimiter;
import io.quorummq.core.tenant.TrafficClass;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ServerSession;

/** Applies the {@link MemoryAlarm} to the producers of one engine. */
public final class MemoryAlarmRule {
    private static final long THROTTLED_REQUESTS_PER_SECOND = 100;
    private static final long THROTTLED_BYTES_PER_SECOND = 1 << 20;

    private final MemoryAlarm alarm;
    private final RateLimiter throttledRate;

    public MemoryAlarmRule(MemoryAlarm alarm, LongSupplier nanoTicker) {
        this.alarm = alarm;
        this.throttledRate = new RateLimiter(
                quota -> quota == Quota.BYTES ? THROTTLED_BYTES_PER_SECOND : THROTTLED_REQUESTS_PER_SECOND,
                quota -> error(CmqError.THROTTLED),
                nanoTicker);
    }

    /**
     * Throttles the connection of a producer, or rejects its message. A producer that would not be notified of a
     * rejection stays throttled, so that no message is lost silently.
     */
    void check(ServerSession session, Message message, boolean isTransacted) throws SendRejectedException {
        if (!alarm.isRaised()) {
            return;
        }
        if (alarm.state() == MemoryAlarm.State.REJECTING
                && IncomingFlowControl.canReject(session, message, isTransacted)) {
            throw SendRejectedException.forCapacity(
                    "Message to " + message.getAddress() + " rejected because " + alarm.reason());
        }
        IncomingFlowControl.throttle(session.getRemotingConnection());
    }

    void requireClear() throws SendRejectedException {
        if (alarm.isRaised()) {
            throw SendRejectedException.forCapacity(alarm.reason());
        }
    }

    /** Admits a CMQ request that sends the given number of bytes, or rejects it with an error that callers retry. */
    void admit(LongSupplier bytes) {
        switch (alarm.state()) {
            case CLEAR -> {}
            case THROTTLING -> {
                throttledRate.admit(TrafficClass.SEND, Duration.ZERO);
                throttledRate.sent(bytes);
            }
            case REJECTING -> throw error(CmqError.SEND_FAILED);
        }
    }

    private CmqException error(CmqError error) {
        return error.explained(alarm.reason()).withKind(ErrorKind.UNAVAILABLE);
    }
}
