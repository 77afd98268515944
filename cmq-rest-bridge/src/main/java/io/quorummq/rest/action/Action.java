/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.Queues;
import io.quorummq.core.tenant.Traffic;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** One action of the CMQ API. Instances serve all requests at once and hold no state of their own. */
public interface Action {
    /** The name that the parameter {@code Action} calls it by, without regard to case. */
    default String name() {
        return getClass().getSimpleName();
    }

    /**
     * Does it to these queues, the caller's, without blocking. Refuses by throwing {@link io.quorummq.core.CmqException} or by a stage that fails
     * with one; any other failure is a bug and is answered with {@link #failure()}.
     */
    CompletionStage<Reply> perform(Queues queues, Params params, Caller caller);

    /**
     * The longest time for which a receive may wait for its first message, as far as its parameters tell: as long may it
     * wait for a leader. Empty for every other action.
     */
    default Optional<Duration> pollingTime(Params params) {
        return Optional.empty();
    }

    /** Which of its tenant's rates it counts against. */
    default Traffic traffic() {
        return Traffic.OTHER;
    }

    /** Whether it changes nothing, so that it can be done again when its answer is in doubt. */
    default boolean onlyReads() {
        return false;
    }

    /** Whether the log says who did it: what deletes or moves messages that the caller has not received. */
    default boolean isAudited() {
        return false;
    }

    /** What the caller is told when this action fails for a reason that is not theirs. */
    default CmqError failure() {
        return CmqError.INTERNAL_ERROR;
    }
}
