/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import io.quorummq.core.PluginProperties;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.message.ReceiptHandle;
import io.quorummq.core.push.PushMessage;
import io.quorummq.core.topic.ContentFormat;
import io.quorummq.core.topic.RetryPolicy;
import io.quorummq.core.topic.SignatureKey;
import io.quorummq.core.topic.Subscription;
import io.quorummq.core.topic.SubscriptionFilter;
import io.quorummq.core.topic.SubscriptionName;
import io.quorummq.core.topic.SubscriptionTarget;
import io.quorummq.core.topic.TopicName;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Sample subscriptions and messages, for tests that care about only some of their fields. */
final class PushTestData {
    static final Instant PUBLISHED = Instant.parse("2026-05-04T03:02:01.250Z");

    private PushTestData() {}

    static Subscription subscription(SubscriptionTarget target) {
        return new Subscription(
                new TopicName("news"),
                new SubscriptionName("shop"),
                "subsc-12345678",
                "AKIDsubscriber",
                Optional.empty(),
                target,
                SubscriptionFilter.ALL,
                PUBLISHED,
                PUBLISHED);
    }

    static SubscriptionTarget.HttpTarget target(RetryPolicy retries, ContentFormat format, Optional<String> key) {
        return new SubscriptionTarget.HttpTarget(
                URI.create("http://127.0.0.1/"), retries, format, Optional.empty(), key.map(SignatureKey::of));
    }

    static PushMessage message(String body, boolean isBase64, String... tags) {
        return message(body, isBase64, MessageMetadata.NONE, tags);
    }

    static PushMessage message(String body, boolean isBase64, MessageMetadata metadata, String... tags) {
        return new PushMessage(
                new MessageId(77),
                new ReceiptHandle(1),
                body.length(),
                () -> new PushMessage.Body(body, isBase64),
                () -> metadata,
                List.of(tags),
                Optional.of("a.b"),
                PUBLISHED,
                PUBLISHED,
                2);
    }

    static PushRequest request() {
        var target = target(RetryPolicy.BACKOFF_RETRY, ContentFormat.SIMPLIFIED, Optional.empty());
        return PushRequest.of(message("hello", false, "red", "蓝"), subscription(target), target, "", Instant.EPOCH);
    }

    /**
     * Returns a client with the given {@code broker.xml} properties, for which every host name resolves to the loopback
     * address.
     */
    static PushClient loopbackClient(Map<String, String> properties) {
        return new PushClient(
                2,
                PushSettings.of(new PluginProperties(PushSettings.class, properties)),
                address -> false,
                InstantSource.fixed(PUBLISHED),
                system -> (host, port, context, promise) ->
                        promise.succeeded(List.of(new InetSocketAddress(loopback(host), port))));
    }

    private static InetAddress loopback(String host) {
        try {
            return InetAddress.getByAddress(
                    host, InetAddress.getLoopbackAddress().getAddress());
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }
}
