/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.message.DeadLetter;
import io.quorummq.core.queue.CmqQueue;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/**
 * Adds the source queue and the reason to a dead-lettered message in a CMQ API response. CMQ itself has no such fields,
 * but the published SDKs ignore unknown ones.
 */
public final class DeadLetterMembers {
    private DeadLetterMembers() {}

    /** Adds the source queue and the reason if the message is a dead letter. */
    public static void add(Optional<DeadLetter> letter, CmqQueue in, Map<String, Object> members) {
        letter.ifPresent(dead -> {
            members.put("deadLetterSourceQueue", in.queue().name().tenant().nameOf(dead.sourceQueue()));
            members.put("deadLetterReason", dead.reason());
            addFailure(dead, members::put);
        });
    }

    /** Adds how the last attempt has failed. */
    public static void addFailure(DeadLetter letter, BiConsumer<String, Object> members) {
        letter.lastFailure().ifPresent(failure -> {
            members.accept("deadLetterFailure", failure.kind().label());
            members.accept("deadLetterConsumer", failure.consumer());
            members.accept("deadLetterError", failure.error());
        });
    }
}
