/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import io.quorummq.core.credential.Credential;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The operations of the REST API that the cluster performs instead of a broker. No method blocks, and a stage fails with a
 * {@link Problem}. The parameter {@code by} names the caller in the audit log.
 */
public interface Administration {

    CompletionStage<List<Credential>> users();

    /** Returns a user, or fails if it does not exist. */
    default CompletionStage<Credential> user(String name) {
        return users().thenApply(all -> all.stream()
                .filter(user -> user.secretId().equals(name))
                .findAny()
                .orElseThrow(() -> ProblemType.USER_NOT_FOUND
                        .because("The user does not exist (user=" + Problem.shown(name) + ")")
                        .about("user")));
    }

    /** Fails if a user has this name. */
    default CompletionStage<Void> requireUnused(String name) {
        return users().thenAccept(all -> {
            if (all.stream().anyMatch(user -> user.secretId().equals(name))) {
                throw ProblemType.ALREADY_EXISTS
                        .because("The name is already in use (user=" + name + ")")
                        .about("user");
            }
        });
    }

    /** Returns whether there are {@code <security-settings>}, without which only built-in roles have an effect. */
    boolean enforcesRoles();

    CompletionStage<?> addUser(Credential user, String by);

    CompletionStage<?> changeUser(String name, UserChange change, String by);

    CompletionStage<?> removeUser(String name, String by);

    /** Returns the members that {@code cluster status --json} prints. */
    CompletionStage<Map<String, Object>> status(boolean withIds);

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
     * @param overlaps whether the previous key stays valid beside the new one
     * @param near empty for the home shard of the user's tenant
     * @param ifRevision the {@linkplain Credential#revision revision} that the user must still have
     */
    record UserChange(
            @Nullable List<String> roles,
            boolean isOlderKeyRemoved,
            @Nullable String newKey,
            boolean overlaps,
            @Nullable String near,
            boolean isConfirmed,
            @Nullable String ifRevision) {}
}
