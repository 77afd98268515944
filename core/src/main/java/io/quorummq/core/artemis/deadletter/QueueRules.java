/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.deadletter;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.artemis.message.MessageMapper;
import io.quorummq.core.artemis.part.QueueAddress;
import io.quorummq.core.artemis.tenant.TenantUsage;
import io.quorummq.core.queue.Attribute;
import io.quorummq.core.queue.DeadLetterPolicy;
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

/** What CMQ's attributes of a queue say about one of its messages; they bind only a queue that CMQ has touched, as far as they were set. */
public final class QueueRules {
    private final TenantUsage tenant;
    private final RateLimiter rate = new RateLimiter(this::limit, this::throttled, System::nanoTime);
    private volatile @Nullable QueueRecord record;

    public QueueRules(TenantUsage tenant) {
        this.tenant = tenant;
    }

    /** Whose queue it is. */
    public TenantUsage tenant() {
        return tenant;
    }

    /** Of this queue alone. */
    public RateLimiter rate() {
        return rate;
    }

    private long limit(Quota quota) {
        var known = record;
        return known == null
                ? Quota.NONE
                : (quota == Quota.BYTES ? Attribute.MAX_BYTES : Attribute.MAX_REQUESTS).of(known.attributes());
    }

    private CmqException throttled(Quota quota) {
        return CmqError.THROTTLED.because(
                "queueName", record().orElseThrow().name(), quota.parameter() + "=" + limit(quota));
    }

    /** What CMQ knows of the queue; empty where CMQ may not see it. */
    public Optional<QueueRecord> record() {
        return Optional.ofNullable(record);
    }

    public void record(QueueRecord newRecord) {
        record = newRecord;
    }

    /** The attributes that bind senders and consumers of every protocol. */
    Optional<QueueAttributes> governing() {
        return record().filter(QueueRecord::governed).map(QueueRecord::attributes);
    }

    /** Where a message goes that was handed out too often, if anywhere. */
    public Optional<SimpleString> deadLetterByCount(MessageReference ref) {
        return policy(DeadLetterPolicy.ByReceiveCount.class)
                .filter(policy -> ref.getDeliveryCount() >= policy.maxReceiveCount())
                .map(QueueRules::target);
    }

    /** Whether receive counts decide here, and not what {@code broker.xml} says of delivery attempts. */
    public boolean countsReceives() {
        return policy(DeadLetterPolicy.ByReceiveCount.class).isPresent();
    }

    /** Where a message goes that grew too old, if anywhere. */
    public Optional<SimpleString> deadLetterByAge() {
        return policy(DeadLetterPolicy.ByAge.class).map(QueueRules::target);
    }

    /** Where the dead letters of this queue go by CMQ's policy, whatever they died of. */
    public Optional<SimpleString> deadLetterTarget() {
        return policy(DeadLetterPolicy.class).map(QueueRules::target);
    }

    /** Whether a message can grow too old here. */
    public boolean limitsAge() {
        return governing().flatMap(QueueAttributes::maxAge).isPresent();
    }

    /** Whether retention or dead-lettering by age says that this message has no place here any more. */
    public boolean isTooOld(MessageReference ref, long now) {
        if (!limitsAge()) {
            return false; // without a look at the message, which may have to be decoded for it
        }
        return expiresAt(ref.getMessage()) <= now;
    }

    /**
     * When the message has no place here any more; {@link Long#MAX_VALUE} for never. The age of a delayed message begins when
     * it is due: else one that is delayed for longer than it is kept could never be received.
     */
    public long expiresAt(Message message) {
        return governing()
                .flatMap(QueueAttributes::maxAge)
                .map(age -> expiresAt(message, age))
                .orElse(Long.MAX_VALUE);
    }

    /** The same where messages may grow as old as this. */
    public static long expiresAt(Message message, Duration maxAge) {
        return MessageMapper.enqueuedMillis(message) <= 0
                ? Long.MAX_VALUE
                : MessageMapper.producedMillis(message) + maxAge.toMillis();
    }

    /** Whether what becomes of messages here is recorded. */
    public boolean isTraced() {
        var known = record;
        return known != null && known.attributes().trace();
    }

    private <P extends DeadLetterPolicy> Optional<P> policy(Class<P> kind) {
        return governing()
                .flatMap(QueueAttributes::deadLetterPolicy)
                .filter(kind::isInstance)
                .map(kind::cast);
    }

    private static SimpleString target(DeadLetterPolicy policy) {
        return QueueAddress.of(policy.target());
    }
}
