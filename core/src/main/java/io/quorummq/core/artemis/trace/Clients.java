/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.trace;

import java.util.Objects;
import java.util.function.Supplier;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.jspecify.annotations.Nullable;

/** Who is at work on this thread: Artemis does not tell a queue who sends to it. */
final class Clients {
    private static final ThreadLocal<@Nullable Supplier<String>> CURRENT = new ThreadLocal<>();

    private Clients() {}

    /** Named only if somebody asks. */
    static void enter(Supplier<String> client) {
        CURRENT.set(client);
    }

    static void leave() {
        CURRENT.set(null);
    }

    /** Empty for the broker itself. */
    static String current() {
        var client = CURRENT.get();
        return client == null ? "" : client.get();
    }

    static String nameOf(@Nullable ServerSession session) {
        if (session == null) {
            return "";
        }
        var connection = session.getRemotingConnection();
        var user = Objects.requireNonNullElse(session.getValidatedUser(), "anonymous");
        return user + " by " + connection.getProtocolName() + " from " + connection.getRemoteAddress();
    }
}
