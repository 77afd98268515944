/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import io.quorummq.core.credential.ExternalAccount;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** An immutable list of console sessions, oldest first. It is serialized as text with one session per line. */
record SessionTable(List<ConsoleSession> sessions) {
    static final SessionTable EMPTY = new SessionTable(List.of());

    /** Applies separately to built-in credentials and to external users, so that neither kind evicts the other. */
    private static final int SESSIONS_OF_KIND_MAX = 1000;

    private static final int SESSIONS_OF_USER_MAX = 20;

    static SessionTable parse(String text) {
        return new SessionTable(text.lines().map(ConsoleSession::parse).toList());
    }

    String text() {
        return sessions.stream().map(session -> session.line() + "\n").collect(Collectors.joining());
    }

    Optional<ConsoleSession> find(String id) {
        return sessions.stream().filter(session -> session.id().equals(id)).findFirst();
    }

    /**
     * Returns a table with the session added. A user who logs in repeatedly evicts their own sessions rather than those
     * of other users. An external user evicts another one's only to get a first session.
     */
    SessionTable with(ConsoleSession added, Instant now) {
        var next = new ArrayList<>(sessions);
        next.removeIf(session -> session.isExpired(now));
        var ofKind = next.stream()
                .filter(session -> session.isExternal() == added.isExternal())
                .toList();
        var user = ExternalAccount.foldId(added.user());
        var own = ofKind.stream()
                .filter(session -> ExternalAccount.foldId(session.user()).equals(user))
                .toList();
        if (own.size() >= SESSIONS_OF_USER_MAX) {
            next.remove(own.get(0));
        } else if (ofKind.size() >= SESSIONS_OF_KIND_MAX) {
            next.remove(added.isExternal() && !own.isEmpty() ? own.get(0) : ofKind.get(0));
        }
        next.add(added);
        return new SessionTable(List.copyOf(next));
    }

    SessionTable without(String id) {
        return new SessionTable(
                sessions.stream().filter(session -> !session.id().equals(id)).toList());
    }
}
