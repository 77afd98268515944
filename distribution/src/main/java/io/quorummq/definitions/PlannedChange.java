/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

/** A change that an import will make, and its description for the user. */
public record PlannedChange(ImportPhase turn, String text, Runnable make) {

    public boolean isDeletion() {
        return turn.compareTo(ImportPhase.OWNERS) > 0 && turn != ImportPhase.RIGHTS;
    }

    /**
     * The phases of an import. An object is created after those that it refers to, and deleted before them. Permissions
     * are changed last, because they may be the caller's own.
     */
    public enum ImportPhase {
        TENANTS,
        TOPICS_OF_CMQ,
        TOPICS,
        QUEUES,
        ATTRIBUTES,
        DEAD_LETTER_POLICIES,
        SUBSCRIPTIONS,
        NEW_USERS,
        /** The owners of subscriptions, who must exist by then. */
        OWNERS,
        DELETED_USERS,
        DELETED_SUBSCRIPTIONS,
        DELETED_DEAD_LETTER_SOURCES,
        DELETED_QUEUES,
        DELETED_TOPICS,
        DELETED_TENANTS,
        RIGHTS,
        /** Comes last, because the caller cannot log in with its previous key afterward. */
        OWN_KEY
    }
}
