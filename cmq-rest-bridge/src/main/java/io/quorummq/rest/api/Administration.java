/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import io.quorummq.core.credential.Credential;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The operations of the REST API that the cluster performs instead of a broker. No method blocks, and a stage fails with a
 * {@link Failure}. The parameter {@code by} names the caller in the audit log.
 */
public interface Administration {

    CompletionStage<List<Credential>> users();

    /** Returns whether there are {@code <security-settings>}, without which roles have no effect. */
    boolean enforcesRoles();

    CompletionStage<?> addUser(Credential user, String by);

    CompletionStage<?> changeUser(String name, UserChange change, String by);

    CompletionStage<?> removeUser(String name, String by);

    /** Returns the members that {@code cluster status --json} prints. */
    CompletionStage<Map<String, Object>> status();

    /** Returns the members of a revision of the live settings, which for null is the one in effect. */
    CompletionStage<Map<String, Object>> revision(@Nullable Long number, boolean hasSecrets);

    CompletionStage<Map<String, Object>> history();

    /** Validates a {@code broker.xml}, and returns the members of the report. */
    CompletionStage<Map<String, Object>> diff(String xml);

    /**
     * Applies a {@code broker.xml}, and returns the members of the report.
     *
     * @param expected the revision that must still be in effect
     * @param restored the revision to which a rollback returns
     */
    CompletionStage<Map<String, Object>> apply(
            String xml, long expected, boolean isConfirmed, @Nullable Long restored, String by);

    /**
     * A change of a user. Null leaves a property unchanged.
     *
     * @param near empty for the home shard of the user's tenant
     */
    record UserChange(
            @Nullable List<String> roles,
            boolean isOlderKeyRemoved,
            @Nullable String newKey,
            @Nullable String near,
            boolean isConfirmed) {}

    /** Says why the cluster has not confirmed an operation. */
    final class Failure extends RuntimeException {

        private static final long serialVersionUID = 1;

        private final ProblemType type;

        private Failure(ProblemType type, String reason) {
            super(reason, null, false, false);
            this.type = type;
        }

        public static Failure invalid(String reason) {
            return new Failure(ProblemType.INVALID_REQUEST, reason);
        }

        public static Failure rejected(String reason) {
            return new Failure(ProblemType.CONFLICT, reason);
        }

        /** The operation had no effect, and may succeed later. */
        public static Failure unavailable(String reason) {
            return new Failure(ProblemType.UNAVAILABLE, reason);
        }

        public static Failure outcomeUnknown() {
            return new Failure(
                    ProblemType.OUTCOME_UNKNOWN,
                    "The leader did not respond. The request may or may not have taken effect.");
        }

        Problem toProblem() {
            return type.because(String.valueOf(getMessage()));
        }
    }
}
