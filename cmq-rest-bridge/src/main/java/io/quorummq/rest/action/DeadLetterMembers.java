/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.queue.CmqQueue;
import java.util.Map;
import java.util.Optional;

/** Where a dead letter comes from. CMQ has no such members; the published SDKs pass over what they do not know. */
public final class DeadLetterMembers {
    private DeadLetterMembers() {}

    /** Adds nothing for a message that no queue gave up. */
    public static void add(Optional<DeadLetter> letter, CmqQueue in, Map<String, Object> members) {
        letter.ifPresent(dead -> {
            members.put("deadLetterSourceQueue", in.queue().name().tenant().nameOf(dead.sourceQueue()));
            members.put("deadLetterReason", dead.reason());
        });
    }
}
