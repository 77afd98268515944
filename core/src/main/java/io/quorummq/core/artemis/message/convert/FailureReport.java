/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.message.DeliveryFailure.Kind;
import java.util.Objects;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.jspecify.annotations.Nullable;

/**
 * What a protocol has seen of a failed delivery. It travels with the released message to its queue, which decides what
 * follows. A release that raises the delivery count without a report is a rollback.
 *
 * @param error the client's error text, or an empty string
 * @param isResent whether the protocol must resend the message at once, as MQTT must
 */
public record FailureReport(Kind kind, String error, Blame blame, boolean isResent) {
    private static final int ERROR_LENGTH_MAX = 200;

    /** Whether this message has caused the failure. The names are sent to other shards. */
    public enum Blame {
        CERTAIN,
        /** It was the oldest of several that a lost consumer held. */
        LIKELY,
        /** It was one of the others, so the delivery has not counted. */
        POSSIBLE
    }

    public FailureReport {
        error = LineSanitizer.of(error, ERROR_LENGTH_MAX);
    }

    public FailureReport(Kind kind, @Nullable String error) {
        this(kind, Objects.toString(error, ""), Blame.CERTAIN, false);
    }

    FailureReport with(Blame other, boolean mustBeResent) {
        return new FailureReport(kind, error, other, mustBeResent);
    }

    /** Must be called before the message is released or rejected. */
    public void attachTo(MessageReference ref) {
        ref.setProtocolData(FailureReport.class, this);
    }

    public static @Nullable FailureReport of(MessageReference ref) {
        return ref.getProtocolData(FailureReport.class);
    }

    /** Returns and removes the report of a message. */
    public static @Nullable FailureReport take(MessageReference ref) {
        var report = of(ref);
        if (report != null) {
            ref.setProtocolData(FailureReport.class, null);
        }
        return report;
    }
}
