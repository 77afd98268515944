/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import java.util.stream.Stream;

/**
 * What an error means to the code that handles it, where its type and codes do not tell. Nodes send these names to each
 * other, so they must not change.
 */
public enum ErrorKind {
    /** The type or the codes of the error say all that is known. With code 6000, the outcome is unknown. */
    OTHER,
    /** The request had no effect, and may succeed if it is repeated later. */
    UNAVAILABLE,
    /** A role cannot be given to a user. */
    INVALID_ROLE,
    /** The leader was lost while it had the request, so the outcome is unknown. */
    LEADER_LOST,
    DISK_FULL,
    REJECTED_BY_PLUGIN,
    MOVE_NOT_FOUND,
    MESSAGE_NOT_FOUND,
    TENANT_NOT_FOUND,
    TENANT_EXISTS,
    /** The tenant cannot be deleted, because it has credentials, queues, topics or messages. */
    TENANT_IN_USE,
    /** A range of the tenant's names can move only after the tenant has been spread. */
    TENANT_NOT_SPREAD,
    /** The settings have changed since the caller read them, so the request's {@link Precondition} does not hold. */
    REVISION_MISMATCH;

    /** Returns the kind with this name, or {@link #OTHER} for one that this version does not have. */
    public static ErrorKind named(String name) {
        return Stream.of(values())
                .filter(kind -> kind.name().equals(name))
                .findAny()
                .orElse(OTHER);
    }
}
