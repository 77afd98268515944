/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.message.unreadable.MessageProbe;
import java.util.function.Predicate;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.jspecify.annotations.Nullable;

/** The messages that one of Artemis' management operations asks for: the first {@code most} that are wanted. */
record Selection(Predicate<MessageReference> wanted, int most) {
    static Selection of(long id) {
        return new Selection(ref -> ref.getMessageID() == id, 1);
    }

    static Selection of(@Nullable Filter filter) {
        return of(filter, null);
    }

    /** A count that is missing or not positive is no limit. */
    static Selection of(@Nullable Filter filter, @Nullable Integer count) {
        var readable = MessageProbe.readable(filter);
        return new Selection(
                ref -> readable.match(ref.getMessage()), count == null || count <= 0 ? Integer.MAX_VALUE : count);
    }

    Selection and(Predicate<MessageReference> also) {
        return new Selection(wanted.and(also), most);
    }
}
