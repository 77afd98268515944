/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.deadletter;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.artemis.tenant.TenantUsage;
import io.quorummq.core.queue.DeadLetterPolicy;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.RateLimiter;
import java.time.Duration;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.jspecify.annotations.Nullable;

/**
 * Applies a queue's CMQ attributes to its messages: the dead-letter policy, the maximum age, the rate limits and
 * tracing. The dead-letter policy and the maximum age apply only if they were set through the CMQ API.
 */
public final class QueueRules {
    private final TenantUsage tenant;
    private final RateLimiter rate = new RateLimiter(this::limit, this::throttled, System::nanoTime);
    private volatile @Nullable QueueRecord record;
    private volatile int maxReceiveCount;

    public QueueRules(TenantUsage tenant) {
        this.tenant = tenant;
    }

    /** Returns the tenant that owns the queue. */
    public TenantUsage tenant() {
        return tenant;
    }

    /** Returns the rate limiter of this queue. */
    public RateLimiter rate() {
        return rate;
    }

    private long limit(Quota quota) {
        var known = record;
        return known == null
                ? Quota.NONE
                : (quota == Quota.BYTES ? QueueAttribute.MAX_BYTES : QueueAttribute.MAX_REQUESTS)
                        .of(known.attributes());
    }

    private CmqException throttled(Quota quota) {
        return CmqError.THROTTLED.because(
                "queueName", record().orElseThrow().name(), quota.parameter() + "=" + limit(quota));
    }

    /** Returns the queue's CMQ record, or empty if the queue is not visible to CMQ callers. */
    public Optional<QueueRecord> record() {
        return Optional.ofNullable(record);
    }

    public void record(QueueRecord newRecord) {
        record = newRecord;
        maxReceiveCount =
                policy().map(policy -> policy.maxReceiveCount().orElse(0)).orElse(0);
    }

    /**
     * Returns the attributes that apply to producers and consumers of all protocols, or empty if the queue is not
     * governed.
     */
    public Optional<QueueAttributes> governing() {
        return record().filter(QueueRecord::governed).map(QueueRecord::attributes);
    }

    public boolean isOn(QueueAttribute flag) {
        var known = record;
        return known != null && flag.isOn(known.attributes());
    }

    /** Returns the queue's own limit on attempts, or 0 if it has none. */
    public int maxReceiveCount() {
        return maxReceiveCount;
    }

    /** Returns the dead-letter address for messages that exceed the maximum age, if there is one. */
    public Optional<SimpleString> deadLetterByAge() {
        return policy().flatMap(DeadLetterPolicy::maxAge).flatMap(_ -> deadLetterTarget());
    }

    /** Returns the address of the queue that the dead-letter policy names. */
    public Optional<SimpleString> deadLetterTarget() {
        return policy().flatMap(DeadLetterPolicy::target).map(QueueAddress::of);
    }

    /** Returns whether the queue has a maximum message age. */
    public boolean limitsAge() {
        return governing().flatMap(QueueAttributes::maxAge).isPresent();
    }

    /** Returns whether the message has exceeded the retention period or the age limit of the dead-letter policy. */
    public boolean isTooOld(MessageReference ref, long now) {
        if (!limitsAge()) {
            return false; // Avoid accessing the message, which might have to be decoded.
        }
        return expiresAt(ref.getMessage()) <= now;
    }

    /**
     * Returns when the message exceeds the queue's maximum age, or {@link Long#MAX_VALUE} for never. A delayed message
     * starts to age when it is due; otherwise a message whose delay is longer than the retention period could never be
     * received.
     */
    public long expiresAt(Message message) {
        return governing()
                .flatMap(QueueAttributes::maxAge)
                .map(age -> expiresAt(message, age))
                .orElse(Long.MAX_VALUE);
    }

    /** Returns when the message exceeds the given maximum age. */
    public static long expiresAt(Message message, Duration maxAge) {
        return MessageMapper.enqueuedMillis(message) <= 0
                ? Long.MAX_VALUE
                : MessageMapper.producedMillis(message) + maxAge.toMillis();
    }

    /** Returns whether message tracing is enabled for the queue. */
    public boolean isTraced() {
        var known = record;
        return known != null && known.attributes().trace();
    }

    private Optional<DeadLetterPolicy> policy() {
        return governing().flatMap(QueueAttributes::deadLetterPolicy);
    }
}
