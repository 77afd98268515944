/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.trace;

import java.util.Objects;
import java.util.function.Supplier;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.jspecify.annotations.Nullable;

/**
 * Holds the name of the client for which the current thread is working, because Artemis does not tell a queue who is
 * sending to it.
 */
public final class TraceClientContext {
    private static final ThreadLocal<@Nullable Supplier<String>> CURRENT = new ThreadLocal<>();

    private TraceClientContext() {}

    /** Sets the current client. Its name is computed only on demand. */
    static void enter(Supplier<String> client) {
        CURRENT.set(client);
    }

    static void leave() {
        CURRENT.set(null);
    }

    /** Returns the name of the current client, or an empty string if the broker itself is acting. */
    static String current() {
        var client = CURRENT.get();
        return client == null ? "" : client.get();
    }

    /** Works like {@link #current}, but computes the name on demand, on any thread. */
    public static Supplier<String> later() {
        return Objects.requireNonNullElse(CURRENT.get(), () -> "");
    }

    public static String nameOf(@Nullable ServerSession session) {
        if (session == null) {
            return "";
        }
        var connection = session.getRemotingConnection();
        var user = Objects.requireNonNullElse(session.getValidatedUser(), "anonymous");
        return user + " by " + connection.getProtocolName() + " from " + connection.getRemoteAddress();
    }
}
