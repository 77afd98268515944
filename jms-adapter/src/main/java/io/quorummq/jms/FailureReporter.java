/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.jms;

import jakarta.jms.Session;
import java.net.URI;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.apache.qpid.jms.message.JmsInboundMessageDispatch;
import org.apache.qpid.jms.meta.JmsConsumerInfo;
import org.apache.qpid.jms.meta.JmsSessionId;
import org.apache.qpid.jms.provider.AsyncResult;
import org.apache.qpid.jms.provider.Provider;
import org.apache.qpid.jms.provider.ProviderConstants.ACK_TYPE;
import org.apache.qpid.jms.provider.ProviderException;
import org.apache.qpid.jms.provider.ProviderWrapper;

/**
 * Tells the broker of the failures that Qpid JMS would keep to itself, so that the queue's retry policy applies to them. For
 * {@code recover()}, Qpid JMS would redeliver the messages from its own memory, without pause or limit.
 */
final class FailureReporter extends ProviderWrapper<Provider> {
    /** The sessions that are in a call of {@code recover()}. */
    private final Map<JmsSessionId, Recovery> recoveries = new ConcurrentHashMap<>();

    /** The messages that the provider's thread has passed on during one recovery. */
    private record Recovery(Deque<JmsInboundMessageDispatch> failed, Deque<JmsInboundMessageDispatch> redelivered) {}

    /** A request to the provider. */
    private interface Call {
        void start(AsyncResult result) throws ProviderException;
    }

    FailureReporter(Provider next) {
        super(next);
    }

    /** A session that acknowledges by itself releases a message only if its listener has thrown. */
    @Override
    public void acknowledge(JmsInboundMessageDispatch envelope, ACK_TYPE type, AsyncResult request)
            throws ProviderException {
        var hasThrown = type == ACK_TYPE.RELEASED && envelope.isDelivered() && isAutomatic(envelope.getConsumerInfo());
        super.acknowledge(envelope, hasThrown ? ACK_TYPE.MODIFIED_FAILED : type, request);
    }

    private static boolean isAutomatic(JmsConsumerInfo consumer) {
        return consumer.getAcknowledgementMode() == Session.AUTO_ACKNOWLEDGE
                || consumer.getAcknowledgementMode() == Session.DUPS_OK_ACKNOWLEDGE;
    }

    /** Returns the messages as failed. Those that come back at once precede the prefetched ones, as JMS requires. */
    @Override
    public void recover(JmsSessionId session, AsyncResult request) throws ProviderException {
        var recovery = new Recovery(new ConcurrentLinkedDeque<>(), new ConcurrentLinkedDeque<>());
        recoveries.put(session, recovery);
        try {
            await(result -> super.recover(session, result));
            var failures = new LinkedHashMap<JmsConsumerInfo, Integer>();
            for (var envelope : recovery.failed()) {
                failures.merge(envelope.getConsumerInfo(), 1, Integer::sum);
                await(result -> super.acknowledge(envelope, ACK_TYPE.MODIFIED_FAILED, result));
            }
            for (var failure : failures.entrySet()) {
                fetch(failure.getKey(), failure.getValue(), recovery);
            }
        } finally {
            recoveries.remove(session);
            for (var envelope = recovery.redelivered().pollLast();
                    envelope != null;
                    envelope = recovery.redelivered().pollLast()) {
                envelope.setEnqueueFirst(true);
                super.onInboundMessage(envelope);
            }
        }
        request.onSuccess();
    }

    /** Drains the link, which has credit for only one message at a time while the consumer's buffer is full. */
    private void fetch(JmsConsumerInfo consumer, int expected, Recovery recovery) throws ProviderException {
        for (var round = 0; round < expected; round++) {
            var before = recovery.redelivered().peekLast();
            await(result -> pull(consumer.getId(), 0, result));
            if (Objects.equals(before, recovery.redelivered().peekLast())) {
                break;
            }
        }
        await(result -> start(consumer, result));
    }

    private void await(Call call) throws ProviderException {
        var result = newProviderFuture();
        call.start(result);
        result.sync();
    }

    @Override
    public void onInboundMessage(JmsInboundMessageDispatch envelope) {
        var recovery = recoveries.get(envelope.getConsumerId().getParentId());
        var consumer = envelope.getConsumerInfo();
        if (recovery == null || consumer.isPresettle() || consumer.isBrowser() || consumer.isClosed()) {
            super.onInboundMessage(envelope);
        } else if (envelope.isRecovered()) {
            recovery.failed().addFirst(envelope); // They arrive newest first.
        } else if (envelope.getRedeliveryCount() > 0) {
            recovery.redelivered().add(envelope);
        } else {
            super.onInboundMessage(envelope);
        }
    }

    /** The broker redelivers these messages after the reconnect. */
    @Override
    public void onConnectionInterrupted(URI remote) {
        for (var recovery : recoveries.values()) {
            recovery.failed().clear();
            recovery.redelivered().clear();
        }
        super.onConnectionInterrupted(remote);
    }
}
