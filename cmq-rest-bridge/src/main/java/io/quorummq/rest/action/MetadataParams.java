/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.CmqError;
import io.quorummq.core.message.MessageMetadata;
import io.quorummq.core.message.MessageSize;
import io.quorummq.core.message.PropertyValue;
import io.quorummq.core.message.ReplyTo;
import io.quorummq.core.tenant.TenantName;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads and validates the parameters that describe one message beside its body. In a batch, a parameter with the suffix
 * of the message takes precedence over the one without a suffix.
 */
public final class MetadataParams {
    /** The parameters other than the trace context. */
    private static final Set<String> FIELDS = Set.of(
            "msgBodyEncoding",
            "correlationId",
            "replyTo",
            "replyToType",
            "msgType",
            "priority",
            "ttlSeconds",
            "groupId",
            "contentType",
            "properties",
            "propertyTypes");

    private static final int METADATA_BYTES_MAX = 32 << 10;
    private static final int TEXT_BYTES_MAX = 1024;
    private static final long TTL_SECONDS_MAX = Duration.ofDays(3650).toSeconds();
    private static final Pattern CONTENT_TYPE = Pattern.compile("[ -~]{1,255}");
    private static final Pattern TRACESTATE = Pattern.compile("[ -~]{1,512}");

    /** Only versions after 00 may append fields. */
    private static final Pattern TRACEPARENT = Pattern.compile(
            "(?!ff|00.{54})[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(-[!-~]{0,200})?");

    private final RequestParams params;
    private final String suffix;
    private final TenantName tenant;

    /**
     * Creates a reader for one message.
     *
     * @param suffix a dot and the message's index in a batch, or empty
     */
    MetadataParams(RequestParams params, String suffix, TenantName tenant) {
        this.params = params;
        this.suffix = suffix;
        this.tenant = tenant;
    }

    /** Returns whether the request has any of these parameters. Fails with 4000/10310 if one refers to no message. */
    static boolean arePresent(RequestParams params, Predicate<String> isSuffixOfMessage) {
        var found = false;
        for (var parameter : params.all().entrySet()) {
            var key = parameter.getKey();
            var name = withoutSuffix(key);
            var isMetadata = FIELDS.contains(name)
                    || name.equals(MessageMetadata.TRACEPARENT)
                    || name.equals(MessageMetadata.TRACESTATE);
            if (isMetadata && !parameter.getValue().isEmpty()) {
                if (!key.equals(name) && !isSuffixOfMessage.test(key.substring(name.length()))) {
                    throw CmqError.PARAMETER_KEY_FORMAT.because(
                            name, key, "no suffix, or in a batch the suffix of one of the msgBody parameters");
                }
                found = true;
            }
        }
        return found;
    }

    private static String withoutSuffix(String parameter) {
        var dot = parameter.indexOf('.');
        return dot < 0 ? parameter : parameter.substring(0, dot);
    }

    /** Returns the message that has the given body. */
    MessageContent read(String body) {
        var properties = PropertyParams.read(params, key("properties"), key("propertyTypes"));
        var life = params.within(key("ttlSeconds"), 0, TTL_SECONDS_MAX).orElse(0);
        var builder = MessageMetadata.builder()
                .correlationId(line("correlationId"))
                .replyTo(replyTo())
                .type(line("msgType"))
                .priority((int) params.within(key("priority"), 0, MessageMetadata.PRIORITY_MAX)
                        .orElse(MessageMetadata.PRIORITY_DEFAULT))
                .timeToLive(life == 0 ? null : Duration.ofSeconds(life))
                .groupId(takeGroup(properties))
                .contentType(matching(
                        "contentType", text("contentType"), CONTENT_TYPE, "up to 255 printable ASCII characters"))
                .traceparent(matching(
                        MessageMetadata.TRACEPARENT,
                        takeTraceField(MessageMetadata.TRACEPARENT, properties),
                        TRACEPARENT,
                        "the format of W3C Trace Context, version-traceid-parentid-flags, in lowercase hexadecimal"))
                .tracestate(matching(
                        MessageMetadata.TRACESTATE,
                        takeTraceField(MessageMetadata.TRACESTATE, properties),
                        TRACESTATE,
                        "up to 512 printable ASCII characters"));
        properties.forEach(builder::property);
        var metadata = builder.build();
        if (metadata.size() > METADATA_BYTES_MAX) {
            throw CmqError.MESSAGE_TOO_LARGE.because(
                    key("properties") + " bytes",
                    metadata.size(),
                    "at most " + METADATA_BYTES_MAX + " in the properties and other fields of a message");
        }
        return new MessageContent(body, isBase64(body), metadata);
    }

    /** Returns the group from its parameter, or else from a property that was copied from another protocol. */
    private @Nullable String takeGroup(Map<String, PropertyValue> properties) {
        var group = line("groupId");
        for (var name : PropertyParams.GROUP_IDS) {
            var copied = properties.remove(name);
            if (group == null && copied != null) {
                group = checkedLine("groupId", copied.value().toString());
            }
        }
        return group;
    }

    /** Returns the name of the parameter that applies to this message. */
    private String key(String name) {
        return params.text(name + suffix).isPresent() ? name + suffix : name;
    }

    private Optional<String> text(String name) {
        return params.text(key(name));
    }

    /** Returns a field that other protocols put into a header. */
    private @Nullable String line(String name) {
        return checkedLine(name, text(name).orElse(null));
    }

    private @Nullable String checkedLine(String name, @Nullable String value) {
        if (value != null && (MessageSize.ofText(value) > TEXT_BYTES_MAX || !PropertyParams.isOneLine(value))) {
            throw CmqError.OUT_OF_RANGE.because(
                    key(name),
                    value,
                    "up to " + TEXT_BYTES_MAX + " bytes of text without line breaks or other control characters");
        }
        return value;
    }

    private @Nullable ReplyTo replyTo() {
        var name = line("replyTo");
        var isTopic = params.oneOf(key("replyToType"), "queue", "topic").equals("topic");
        if (name == null) {
            // A type without a suffix may be meant for the other messages of a batch.
            if (params.text("replyToType" + suffix).isPresent()) {
                throw CmqError.MISSING_PARAMETER.naming("replyTo" + suffix);
            }
            return null;
        }
        if (name.contains("://")) {
            throw CmqError.OUT_OF_RANGE.because(
                    key("replyTo"), name, "the name of a queue or topic; use replyToType instead of a prefix");
        }
        return new ReplyTo(tenant.addressOf(name), isTopic);
    }

    /** Returns a part of the trace context, which tracing libraries may also have put among the properties. */
    private Optional<String> takeTraceField(String name, Map<String, PropertyValue> properties) {
        var property = Optional.ofNullable(properties.remove(name)).map(PropertyValue::text);
        return text(name).or(() -> property);
    }

    private @Nullable String matching(String name, Optional<String> value, Pattern format, String allowed) {
        if (value.isPresent() && !format.matcher(value.get()).matches()) {
            throw CmqError.OUT_OF_RANGE.because(key(name), value.get(), allowed);
        }
        return value.orElse(null);
    }

    private boolean isBase64(String body) {
        if (params.oneOf(key("msgBodyEncoding"), "text", "base64").equals("text")) {
            return false;
        }
        try {
            Base64.getDecoder().decode(body);
            return true;
        } catch (IllegalArgumentException invalid) {
            throw CmqError.WRONG_TYPE.because(
                    "msgBody" + suffix, body, "Base64 without line breaks, because msgBodyEncoding is base64");
        }
    }
}
