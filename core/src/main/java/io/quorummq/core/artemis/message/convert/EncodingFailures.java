/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Carries the failure of a protocol's encoder to {@link ConvertingCallback}. The sessions between the two swallow exceptions, and
 * their result does not tell a fault in the message from a consumer that has just closed.
 */
public final class EncodingFailures {
    private static final ThreadLocal<@Nullable RuntimeException> CURRENT = new ThreadLocal<>();

    private EncodingFailures() {}

    /** Reports that the message which this thread is delivering cannot be encoded, and that nothing was sent. */
    public static void report(RuntimeException failure) {
        CURRENT.set(failure);
    }

    /** Discards the failure of a delivery that ended with an exception, which must not be charged to the next message. */
    static void clear() {
        CURRENT.set(null);
    }

    static Optional<RuntimeException> take() {
        var failure = CURRENT.get();
        clear();
        return Optional.ofNullable(failure);
    }
}
