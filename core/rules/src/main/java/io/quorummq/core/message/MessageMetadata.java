/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The header fields and properties of a message, independent of the protocol that sent it.
 *
 * @param type the JMS type, which AMQP calls the subject
 * @param priority 0 to 9
 * @param timeToLive only in a message that is being sent
 * @param expiration only in a stored message
 * @param properties the application's properties, which do not include {@code traceparent} and {@code tracestate}
 * @param producerMessageId the JMS or AMQP message id; only in a stored message
 * @param publication only in a stored message
 * @param omittedCount how many fields and properties of a stored message were left out because of their size
 * @param annotation what the SQS API notes about its message
 */
public record MessageMetadata(
        Optional<String> correlationId,
        Optional<ReplyTo> replyTo,
        Optional<String> type,
        int priority,
        Optional<Duration> timeToLive,
        Optional<Instant> expiration,
        Optional<String> groupId,
        Optional<String> contentType,
        Map<String, PropertyValue> properties,
        Optional<String> traceparent,
        Optional<String> tracestate,
        Optional<String> producerMessageId,
        Publication publication,
        int omittedCount,
        Optional<String> annotation) {
    public static final int PRIORITY_DEFAULT = 4;
    public static final int PRIORITY_MAX = 9;

    /** The names of the string properties in which every protocol carries the W3C trace context. */
    public static final String TRACEPARENT = "traceparent";

    public static final String TRACESTATE = "tracestate";

    /** The metadata of a message that has only a body. */
    public static final MessageMetadata NONE = builder().build();

    /** Rejects a priority that is out of range, and copies the properties. */
    public MessageMetadata {
        if (priority < 0 || priority > PRIORITY_MAX) {
            throw new IllegalArgumentException("invalid priority " + priority + "; allowed: 0 to " + PRIORITY_MAX);
        }
        properties = properties.isEmpty() ? Map.of() : Collections.unmodifiableMap(new LinkedHashMap<>(properties));
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder that starts with these values. */
    public Builder toBuilder() {
        var builder = builder()
                .correlationId(correlationId.orElse(null))
                .replyTo(replyTo.orElse(null))
                .type(type.orElse(null))
                .priority(priority)
                .timeToLive(timeToLive.orElse(null))
                .expiration(expiration.orElse(null))
                .groupId(groupId.orElse(null))
                .contentType(contentType.orElse(null))
                .traceparent(traceparent.orElse(null))
                .tracestate(tracestate.orElse(null))
                .producerMessageId(producerMessageId.orElse(null))
                .publication(publication)
                .omittedCount(omittedCount)
                .annotation(annotation.orElse(null));
        properties.forEach(builder::property);
        return builder;
    }

    public boolean isEmpty() {
        return equals(NONE);
    }

    /**
     * Returns the number of bytes that the texts and properties count toward the size of a message. The trace context
     * does not count, because it is short and is often added without the knowledge of the application.
     */
    public int size() {
        if (isEmpty()) {
            return 0;
        }
        // SQS does not count the group, and has the correlation ID as an attribute, which it counts itself.
        var size = annotation.isPresent()
                ? 0
                : Stream.of(correlationId, replyTo.map(ReplyTo::address), type, groupId, contentType)
                        .flatMap(Optional::stream)
                        .mapToInt(MessageSize::ofText)
                        .sum();
        for (var property : properties.entrySet()) {
            size += MessageSize.ofText(property.getKey()) + property.getValue().size();
        }
        return size;
    }

    /** Collects the fields of a message. Passing null leaves a field out. */
    public static final class Builder {
        private final Map<String, PropertyValue> properties = new LinkedHashMap<>();
        private @Nullable String correlationId;
        private @Nullable ReplyTo replyTo;
        private @Nullable String type;
        private int priority = PRIORITY_DEFAULT;
        private @Nullable Duration timeToLive;
        private @Nullable Instant expiration;
        private @Nullable String groupId;
        private @Nullable String contentType;
        private @Nullable String traceparent;
        private @Nullable String tracestate;
        private @Nullable String producerMessageId;
        private Publication publication = Publication.NONE;
        private int omittedCount;
        private @Nullable String annotation;

        private Builder() {}

        public Builder correlationId(@Nullable String value) {
            correlationId = value;
            return this;
        }

        public Builder replyTo(@Nullable ReplyTo value) {
            replyTo = value;
            return this;
        }

        public Builder type(@Nullable String value) {
            type = value;
            return this;
        }

        public Builder priority(int value) {
            priority = value;
            return this;
        }

        public Builder timeToLive(@Nullable Duration value) {
            timeToLive = value;
            return this;
        }

        public Builder expiration(@Nullable Instant value) {
            expiration = value;
            return this;
        }

        public Builder groupId(@Nullable String value) {
            groupId = value;
            return this;
        }

        public Builder contentType(@Nullable String value) {
            contentType = value;
            return this;
        }

        public Builder traceparent(@Nullable String value) {
            traceparent = value;
            return this;
        }

        public Builder tracestate(@Nullable String value) {
            tracestate = value;
            return this;
        }

        public Builder producerMessageId(@Nullable String value) {
            producerMessageId = value;
            return this;
        }

        public Builder publication(Publication value) {
            publication = value;
            return this;
        }

        public Builder omittedCount(int value) {
            omittedCount = value;
            return this;
        }

        public Builder annotation(@Nullable String value) {
            annotation = value;
            return this;
        }

        public Builder property(String name, PropertyValue value) {
            properties.put(name, value);
            return this;
        }

        public MessageMetadata build() {
            return new MessageMetadata(
                    Optional.ofNullable(correlationId),
                    Optional.ofNullable(replyTo),
                    Optional.ofNullable(type),
                    priority,
                    Optional.ofNullable(timeToLive),
                    Optional.ofNullable(expiration),
                    Optional.ofNullable(groupId),
                    Optional.ofNullable(contentType),
                    properties,
                    Optional.ofNullable(traceparent),
                    Optional.ofNullable(tracestate),
                    Optional.ofNullable(producerMessageId),
                    publication,
                    omittedCount,
                    Optional.ofNullable(annotation));
        }
    }
}
