/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.limit.state;

import java.util.Objects;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.impl.ServerSessionImpl;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerSessionPlugin;
import org.jspecify.annotations.Nullable;

/** Limits the metadata that a client can attach to a session. */
final class SessionMetadataLimit implements ActiveMQServerSessionPlugin {
    private static final int ENTRIES_MAX = 64;
    private static final int CHARACTERS_MAX = 8192;

    @Override
    public void beforeSessionMetadataAdded(ServerSession session, String key, @Nullable String value)
            throws ActiveMQException {
        var entries = 1;
        var characters = length(key, value);
        var existing = ((ServerSessionImpl) session).getMetaData();
        if (existing != null) {
            for (var entry : existing.entrySet()) {
                if (!Objects.equals(entry.getKey(), key)) {
                    entries++;
                    characters += length(entry.getKey(), entry.getValue());
                }
            }
        }
        if (entries > ENTRIES_MAX || characters > CHARACTERS_MAX) {
            throw new ActiveMQIllegalStateException("The metadata of the session would have " + entries
                    + " entries and "
                    + characters + " characters; allowed: up to " + ENTRIES_MAX + " entries and " + CHARACTERS_MAX
                    + " characters");
        }
    }

    private static long length(@Nullable Object key, @Nullable Object value) {
        return (long) Objects.toString(key, "").length()
                + Objects.toString(value, "").length();
    }
}
