/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.Digests;
import java.util.Base64;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives the key under which a message's group is tracked. A long group ID is shortened with a digest, because the key
 * stays in memory when the message's content is evicted.
 */
final class GroupKey {
    private static final Logger LOG = LoggerFactory.getLogger(GroupKey.class);
    private static final int VERBATIM_CHARACTERS_MAX = 64;

    private GroupKey() {}

    /** Returns the key of the message's group, or null if it has none or, as in Artemis, if it cannot be decoded. */
    static @Nullable String of(MessageReference ref) {
        try {
            var id = ref.getMessage().getGroupID();
            if (id == null || id.isEmpty()) {
                return null;
            }
            return id.length() <= VERBATIM_CHARACTERS_MAX
                    ? id.toString()
                    : id.subSequence(0, VERBATIM_CHARACTERS_MAX) + "#" + digest(id.getData());
        } catch (RuntimeException e) {
            LOG.debug("Failed to read the group of message {}. It is treated as ungrouped.", ref.getMessageID(), e);
            return null;
        }
    }

    private static String digest(byte[] id) {
        return Base64.getEncoder().encodeToString(Digests.sha256(id));
    }
}
