/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

/**
 * How far the attempts to delete a tenant have come on one of its shards. An attempt closes the tenant with an odd
 * number, and the next number opens it again. The number only grows, so a command that arrives late has no effect.
 */
public record DeletionStage(long number) {
    public static final DeletionStage NONE = new DeletionStage(0);

    /** Returns whether the tenant is empty on the shard, and accepts no addresses, queues or messages. */
    public boolean isClosed() {
        return number % 2 == 1;
    }

    public boolean isAfter(DeletionStage other) {
        return number > other.number;
    }

    /** Returns the stage that ends this attempt, or this stage if it is open. */
    public DeletionStage reopened() {
        return isClosed() ? new DeletionStage(number + 1) : this;
    }

    public DeletionStage nextAttempt() {
        return new DeletionStage(reopened().number + 1);
    }
}
