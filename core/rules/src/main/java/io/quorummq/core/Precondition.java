/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import java.util.List;
import java.util.Optional;

/**
 * The condition of a change or a deletion: the object must have one of these {@linkplain Revision revisions}, if any are
 * given. It must be checked where no other change can happen before the request's own.
 */
public record Precondition(List<String> revisions) {
    public static final Precondition NONE = new Precondition(List.of());

    /** The request parameter that has the revisions. */
    public static final String PARAMETER = "ifRevision";

    public Precondition {
        revisions = List.copyOf(revisions);
    }

    /** Fails with {@link ErrorKind#REVISION_MISMATCH} unless the condition holds. */
    public void check(Revision current) {
        check(Optional.of(current));
    }

    /** Works like {@link #check(Revision)} for an object that may have no settings, and then has no revision. */
    public void check(Optional<Revision> current) {
        if (!revisions.isEmpty()
                && current.map(Revision::value).filter(revisions::contains).isEmpty()) {
            throw CmqError.PARAMETERS_ERROR
                    .because(PARAMETER, String.join(", ", revisions), "the current revision of the settings")
                    .withKind(ErrorKind.REVISION_MISMATCH);
        }
    }
}
