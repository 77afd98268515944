/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.subscription;

import io.quorummq.core.CmqError;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.topic.ContentFormat;
import io.quorummq.core.topic.RetryPolicy;
import io.quorummq.core.topic.SignatureKey;
import io.quorummq.core.topic.SubscriptionTarget;
import io.quorummq.rest.action.RequestParams;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Parses where and how a subscription delivers its messages (a queue or an HTTP endpoint) from CMQ API request
 * parameters, and formats those settings as response fields.
 */
public final class TargetParams {
    private static final String HTTP = "http";
    private static final String QUEUE = "queue";
    private static final String INCLUDE_METADATA = "includeMetadata";

    /**
     * The value that clears a QuorumMQ-specific attribute. CMQ lacks these attributes and therefore has no syntax for
     * clearing them.
     */
    private static final String NONE = "none";

    private static final int KEY_LENGTH_MAX = 256;

    private TargetParams() {}

    /**
     * Returns the target of a new subscription, using CMQ's defaults for omitted parameters.
     *
     * @param includeMetadata the default of that attribute
     */
    public static SubscriptionTarget target(RequestParams params, boolean includeMetadata) {
        var protocol = params.required("protocol");
        var endpoint = params.required("endpoint");
        return switch (protocol.toLowerCase(Locale.ROOT)) {
            case HTTP ->
                withChanges(
                        new SubscriptionTarget.HttpTarget(
                                HttpEndpointParser.parse(endpoint),
                                RetryPolicy.EXPONENTIAL_DECAY_RETRY,
                                ContentFormat.JSON,
                                Optional.empty(),
                                Optional.empty(),
                                false,
                                includeMetadata),
                        params);
            case QUEUE -> withChanges(new SubscriptionTarget.QueueTarget(queue(endpoint)), params);
            default -> throw CmqError.PROTOCOL.because("protocol", protocol, "http or queue");
        };
    }

    /** Returns a copy of the target with the attributes given in the request applied. */
    static SubscriptionTarget withChanges(SubscriptionTarget target, RequestParams params) {
        var protocol = params.text("protocol").filter(given -> !given.equalsIgnoreCase(protocol(target)));
        if (protocol.isPresent()) {
            throw CmqError.PROTOCOL.because(
                    "protocol", protocol.get(), protocol(target) + ", because the protocol cannot be changed");
        }
        var retries = params.text("notifyStrategy")
                .map(given -> parseEnum(RetryPolicy.values(), "notifyStrategy", given, CmqError.NOTIFY_STRATEGY));
        var format = params.text("notifyContentFormat")
                .map(given -> parseEnum(
                        ContentFormat.values(), "notifyContentFormat", given, CmqError.NOTIFY_CONTENT_FORMAT));
        return target instanceof SubscriptionTarget.HttpTarget http
                ? withChanges(http, retries, format, params)
                : withChanges((SubscriptionTarget.QueueTarget) target, retries, format, params);
    }

    private static SubscriptionTarget withChanges(
            SubscriptionTarget.HttpTarget http,
            Optional<RetryPolicy> retries,
            Optional<ContentFormat> format,
            RequestParams params) {
        return new SubscriptionTarget.HttpTarget(
                params.text("endpoint").map(HttpEndpointParser::parse).orElse(http.uri()),
                retries.orElse(http.retries()),
                format.orElse(http.format()),
                isNone(params, "deadLetterQueueName")
                        ? Optional.empty()
                        : params.text("deadLetterQueueName")
                                .map(given -> params.queueName("deadLetterQueueName"))
                                .or(http::deadLetterQueue),
                isNone(params, "signatureKey")
                        ? Optional.empty()
                        : params.text("signatureKey")
                                .map(given -> signatureKey(given, http))
                                .or(http::signatureKey),
                params.integer("ordered").stream()
                        .mapToObj(TargetParams::isOrdered)
                        .findFirst()
                        .orElse(http.ordered()),
                params.flag(INCLUDE_METADATA).orElse(http.includeMetadata() ? 1 : 0) == 1);
    }

    private static boolean isOrdered(int given) {
        if (given != 0 && given != 1) {
            throw CmqError.OUT_OF_RANGE.because("ordered", given, "0 or 1");
        }
        return given == 1;
    }

    /**
     * Applies the request to a queue target. The SDKs send the format JSON when the caller chose none, so that value is
     * ignored and the queue receives only the message body.
     */
    private static SubscriptionTarget withChanges(
            SubscriptionTarget.QueueTarget queue,
            Optional<RetryPolicy> retries,
            Optional<ContentFormat> format,
            RequestParams params) {
        if (format.filter(given -> given != ContentFormat.JSON && given != ContentFormat.SIMPLIFIED)
                .isPresent()) {
            throw CmqError.QUEUE_TAKES_SIMPLIFIED.because("notifyContentFormat", format.get(), "SIMPLIFIED");
        }
        for (var name : List.of("deadLetterQueueName", "signatureKey", "ordered", INCLUDE_METADATA)) {
            if (params.text(name).isPresent() && !isNone(params, name)) {
                throw CmqError.PARAMETERS_ERROR.because("protocol", QUEUE, "http, because " + name + " is set");
            }
        }
        return new SubscriptionTarget.QueueTarget(
                params.text("endpoint").map(TargetParams::queue).orElse(queue.queue()),
                retries.orElse(queue.retries()));
    }

    /** Returns CMQ's protocol name for the type of the target. */
    static String protocol(SubscriptionTarget target) {
        return target instanceof SubscriptionTarget.HttpTarget ? HTTP : QUEUE;
    }

    /**
     * Adds the target's attributes, except the endpoint. The signature key is never returned; the response only shows
     * whether one is set.
     */
    static void add(SubscriptionTarget target, Map<String, Object> members) {
        members.put("protocol", protocol(target));

        members.put("notifyStrategy", target.retries().name());
        if (target instanceof SubscriptionTarget.HttpTarget http) {
            members.put("notifyContentFormat", http.format().name());
            http.deadLetterQueue().ifPresent(queue -> members.put("deadLetterQueueName", queue.value()));
            members.put("signed", http.signatureKey().isPresent() ? 1 : 0);
            if (http.signatureKey().filter(SignatureKey::isEncoded).isPresent()) {
                members.put("signatureKeyEncoding", "base64");
            }
            members.put("ordered", http.ordered() ? 1 : 0);
            members.put(INCLUDE_METADATA, http.includeMetadata() ? 1 : 0);
        } else {
            members.put("notifyContentFormat", ContentFormat.SIMPLIFIED.name());
        }
    }

    private static QueueName queue(String endpoint) {
        if (!QueueName.isValid(endpoint) || endpoint.matches("(?i)https?://.*")) {
            throw CmqError.ENDPOINT_FORMAT.because("endpoint", endpoint, "a queue name, because protocol is queue");
        }
        return new QueueName(endpoint);
    }

    private static boolean isNone(RequestParams params, String name) {
        return params.text(name).filter(NONE::equalsIgnoreCase).isPresent();
    }

    /**
     * Validates and returns the signature key. Setting the current key again, as every import of definitions does, must
     * not change the signatures.
     */
    private static SignatureKey signatureKey(String key, SubscriptionTarget.HttpTarget current) {
        if (key.length() > KEY_LENGTH_MAX || key.chars().anyMatch(c -> c <= ' ' || c > '~')) {
            // Omit the key from the error, because errors are logged.
            throw CmqError.OUT_OF_RANGE.because(
                    "signatureKey",
                    key.length() + " characters",
                    "1 to " + KEY_LENGTH_MAX + " visible ASCII characters, or none");
        }
        return current.signatureKey().filter(now -> now.text().equals(key)).orElseGet(() -> SignatureKey.of(key));
    }

    private static <T extends Enum<T>> T parseEnum(T[] all, String parameter, String given, CmqError error) {
        return Arrays.stream(all)
                .filter(one -> one.name().equalsIgnoreCase(given))
                .findFirst()
                .orElseThrow(() -> error.because(parameter, given, Arrays.toString(all)));
    }
}
