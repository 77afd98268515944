/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The only class that recognizes QuorumMQ's errors by their text. It is for errors that arrive without an
 * {@link ErrorKind}: through Artemis, which keeps only the message of an exception that it wraps, or as a line of the
 * cluster status. They are written with these constants.
 */
public final class ErrorTexts {
    /** The explanation of the error for a signed request whose credential has no plaintext key. */
    public static final String KEY_IS_HASHED = "the key is stored as a hash, so it cannot sign";

    public static final String RESOURCE_LIMIT = "Resource limit exceeded";
    public static final String MEMORY_ALARM = "the memory alarm is raised: ";
    public static final String CANNOT_SERVE = "cannot serve JMS and AMQP";
    public static final String OPENING = "opens its queues";

    /** Begins the rejection of a command that the leader lacks. Release 0.5.0 gives it no kind. */
    public static final String UNKNOWN_COMMAND = "unknown command '";

    private ErrorTexts() {}

    public static boolean isUnknownCommand(String rejection) {
        return rejection.startsWith(UNKNOWN_COMMAND);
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
}
