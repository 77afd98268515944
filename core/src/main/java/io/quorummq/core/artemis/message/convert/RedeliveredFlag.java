/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;

/**
 * Marks a message that an application may have seen, whether or not that counted as a delivery attempt. Protocols derive
 * their flag from the delivery count, so a marked message is shown with a count of at least 2.
 *
 * @param messageId the ID on the shard that stores the message, which is the same for each delivery
 */
public record RedeliveredFlag(long messageId) {
    private static final String HIDDEN = "quorummq-hidden-flags";

    /** Entries remain if another consumer takes the message. A consumer rejects a forgotten message once more. */
    private static final int HIDDEN_MAX = 10_000;

    public static void set(MessageReference ref) {
        set(ref, ref.getMessageID());
    }

    public static void set(MessageReference ref, long messageId) {
        ref.setProtocolData(RedeliveredFlag.class, new RedeliveredFlag(messageId));
    }

    public static boolean isSet(MessageReference ref) {
        return ref.getProtocolData(RedeliveredFlag.class) != null;
    }

    /** Omits the flag of a marked message from its next delivery to this consumer. Calls for one consumer must not overlap. */
    public static void hideOnce(MessageReference ref, ServerConsumer consumer) {
        var hidden = consumer.getAttachment(HIDDEN) instanceof Hidden known && known.flags.size() < HIDDEN_MAX
                ? known
                : new Hidden(ConcurrentHashMap.newKeySet());
        hidden.flags.add(ref.getProtocolData(RedeliveredFlag.class));
        consumer.addAttachment(HIDDEN, hidden);
    }

    /** Returns whether this delivery has the flag, and ends the effect of {@link #hideOnce}. */
    static boolean isShown(MessageReference ref, ServerConsumer consumer) {
        var flag = ref.getProtocolData(RedeliveredFlag.class);
        return flag != null
                && !consumer.isBrowseOnly()
                && !(consumer.getAttachment(HIDDEN) instanceof Hidden hidden && hidden.flags.remove(flag));
    }

    private record Hidden(Set<RedeliveredFlag> flags) {}
}
