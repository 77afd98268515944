/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.tenant.TrafficClass;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * One operation of the CMQ API, such as SendMessage or CreateQueue, independent of whether the request arrived over
 * HTTP or TCP. An instance serves all requests concurrently and is stateless.
 */
public interface Action {
    /** Returns the name by which the {@code Action} parameter selects this action, ignoring case. */
    default String name() {
        return getClass().getSimpleName();
    }

    /**
     * Performs the action on the caller's queues without blocking. A request is rejected by throwing
     * {@link io.quorummq.core.CmqException} or by returning a stage that fails with one. Any other failure is a bug and
     * is reported to the caller as {@link #failure()}.
     */
    CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller);

    /**
     * Returns the longest time that a receive may wait for its first message according to its parameters. The request
     * may wait equally long for a leader. Empty for all other actions.
     */
    default Optional<Duration> pollingTime(RequestParams params) {
        return Optional.empty();
    }

    /** Returns what decides the tenant whose shards execute this action. */
    default ShardChoice shardChoice() {
        return ShardChoice.ACTING_TENANT;
    }

    /**
     * Returns which of the shards of a spread tenant execute the request. Every action on queues or topics must
     * override this method, which must accept any parameters and leave their validation to {@link #perform}.
     */
    default Route route(RequestParams params) {
        if (shardChoice() == ShardChoice.ACTING_TENANT) {
            throw new IllegalStateException("action " + name() + " does not say how it is routed");
        }
        return Route.home();
    }

    /** Returns the tenant rate limit that this action counts against. */
    default TrafficClass traffic() {
        return TrafficClass.OTHER;
    }

    /** Returns whether the action is read-only, so that it can be retried when its outcome is unknown. */
    default boolean isReadOnly() {
        return false;
    }

    /**
     * Returns whether the action is recorded in the audit log. This applies to actions that delete or move messages
     * that the caller has not received, or that change where messages go or how long they are kept.
     */
    default boolean isAudited() {
        return false;
    }

    /** Returns the error to report when this action fails through no fault of the caller. */
    default CmqError failure() {
        return CmqError.INTERNAL_ERROR;
    }
}
