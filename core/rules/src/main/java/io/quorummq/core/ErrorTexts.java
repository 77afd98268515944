/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The only class that recognizes QuorumMQ's errors by their text. It is for errors that arrive without an
 * {@link ErrorKind}: from a node below {@link FeatureLevel#ERROR_KINDS}, through Artemis, which keeps only the message
 * of an exception that it wraps, or as a line of the cluster status. The latter two are written with these constants.
 */
public final class ErrorTexts {
    /** The explanation of the error for a signed request whose credential has no plaintext key. */
    public static final String KEY_IS_HASHED = "the key is stored as a hash, so it cannot sign";

    public static final String RESOURCE_LIMIT = "Resource limit exceeded";
    public static final String MEMORY_ALARM = "the memory alarm is raised: ";
    public static final String CANNOT_SERVE = "cannot serve JMS and AMQP";
    public static final String OPENING = "opens its queues";
    public static final String TOO_OLD = "this node's version is too old for its cluster";

    private static final Pattern LEADING_NAME = Pattern.compile("[\\w.]+(?=[=\\[]|$)");

    /** The explanations that releases up to 0.4.0 send with code 6000. */
    private static final Map<ErrorKind, Pattern> FAILURES = patterns(Map.of(
            ErrorKind.UNAVAILABLE,
                    "nothing was done$|^all shards of the tenant are unavailable|^tenant \\S+ was not (created|repaired)|"
                            + "^the tenants cannot be listed|^the usage of tenant |" + MEMORY_ALARM,
            ErrorKind.LEADER_LOST, "^the leader was lost",
            ErrorKind.DISK_FULL, "^free disk="));

    /** The explanations that they send with {@link CmqError#PARAMETERS_ERROR}. */
    private static final Map<ErrorKind, Pattern> INVALID_VALUES = patterns(Map.of(
            ErrorKind.REJECTED_BY_PLUGIN, "^rejected by plugin ",
            ErrorKind.MOVE_NOT_FOUND, "^moveId=",
            ErrorKind.TENANT_NOT_FOUND, "allowed: a tenant that 'quorummq tenant list' shows$",
            ErrorKind.TENANT_EXISTS, "because this tenant already exists$",
            ErrorKind.TENANT_IN_USE, "; this one has "));

    /** The reasons with which they reject a call to the peer port. */
    private static final Map<ErrorKind, Pattern> REJECTIONS = patterns(Map.of(
            ErrorKind.UNAVAILABLE, "currently has no leader",
            ErrorKind.TENANT_NOT_SPREAD, "tenant set \\S+ spread=1",
            ErrorKind.UNKNOWN_SERVICE, "has no service"));

    /** The groups are the name in CMQ's text and the explanation. */
    private static final Map<CmqError, Pattern> TEXTS = new EnumMap<>(CmqError.class);

    static {
        for (var error : CmqError.values()) {
            var text = error.text().split("%s", -1);
            var pattern = Pattern.quote(text[0]) + (text.length == 1 ? "()" : "(.*?)" + Pattern.quote(text[1]));
            TEXTS.put(error, Pattern.compile(pattern + "(?: \\((.*)\\))?", Pattern.DOTALL));
        }
    }

    private ErrorTexts() {}

    /** Recovers the details of a CMQ error from an older node. Some errors share both codes, and differ only in text. */
    public static ErrorDetails parse(int code, int moduleCode, String text) {
        var candidates = Stream.of(CmqError.values())
                .filter(error -> error.code() == code && error.moduleCode() == moduleCode)
                .toList();
        for (var error : candidates) {
            var parts = Objects.requireNonNull(TEXTS.get(error)).matcher(text);
            if (parts.matches()) {
                return details(error, text, Objects.requireNonNullElse(parts.group(2), parts.group(1)));
            }
        }
        return details(candidates.isEmpty() ? CmqError.INTERNAL_ERROR : candidates.get(0), text, text);
    }

    private static ErrorDetails details(CmqError error, String text, String explanation) {
        var kind = ErrorKind.OTHER;
        if (error.code() == CmqError.INTERNAL_ERROR.code()) {
            kind = kindIn(FAILURES, explanation);
        } else if (error == CmqError.PARAMETERS_ERROR) {
            kind = kindIn(INVALID_VALUES, explanation);
        }
        var allowed = kind == ErrorKind.REJECTED_BY_PLUGIN ? -1 : explanation.lastIndexOf(ErrorDetails.ALLOWED);
        var subject = allowed < 0 ? explanation : explanation.substring(0, allowed);
        var rule = allowed < 0 ? "" : explanation.substring(allowed + ErrorDetails.ALLOWED.length());
        var name = LEADING_NAME.matcher(subject);
        var parameter = name.lookingAt() ? name.group() : "";
        return new ErrorDetails(error, kind, text, parameter, subject.substring(parameter.length()), rule);
    }

    /** Classifies the reason with which an older node has rejected a call to its peer port. */
    public static ErrorKind kindOfRejection(String reason) {
        return kindIn(REJECTIONS, reason);
    }

    /** Returns whether a node of the first release has failed a request because its cluster has a higher feature level. */
    public static boolean isTooOld(Throwable failure) {
        return String.valueOf(failure.getMessage()).contains(TOO_OLD);
    }

    /** Returns whether a response of the CMQ API ends with {@link #KEY_IS_HASHED}. */
    public static boolean isKeyHashed(String message) {
        return message.endsWith("(" + KEY_IS_HASHED + ")");
    }

    /** Returns whether an exception of Artemis reports an exceeded limit, which may be that of another shard. */
    public static boolean isResourceLimit(Throwable failure) {
        return String.valueOf(failure.getMessage()).startsWith(RESOURCE_LIMIT);
    }

    /** Returns the error about an exceeded limit that Artemis has appended to a text of its own. */
    public static Optional<String> resourceLimitIn(@Nullable String description) {
        return Optional.ofNullable(description)
                .filter(text -> text.contains(RESOURCE_LIMIT))
                .map(text -> text.substring(text.indexOf(RESOURCE_LIMIT)));
    }

    /** Returns whether an exception of Artemis was caused by the memory alarm. */
    public static boolean isMemoryAlarm(Throwable failure) {
        return String.valueOf(failure.getMessage()).contains(MEMORY_ALARM);
    }

    public static boolean cannotServe(String replicaState) {
        return replicaState.contains(CANNOT_SERVE);
    }

    public static boolean isOpening(String replicaState) {
        return replicaState.contains(OPENING);
    }

    private static Map<ErrorKind, Pattern> patterns(Map<ErrorKind, String> expressions) {
        var patterns = new EnumMap<ErrorKind, Pattern>(ErrorKind.class);
        expressions.forEach((kind, expression) -> patterns.put(kind, Pattern.compile(expression)));
        return patterns;
    }

    private static ErrorKind kindIn(Map<ErrorKind, Pattern> patterns, String text) {
        return patterns.entrySet().stream()
                .filter(known -> known.getValue().matcher(text).find())
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(ErrorKind.OTHER);
    }
}
