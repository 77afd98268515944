/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import io.quorummq.control.protocol.CredentialChange;
import io.quorummq.core.Revision;
import io.quorummq.core.artemis.security.RoleGrants;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.credential.NewKeys;
import io.quorummq.core.json.Json;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.rest.api.Administration;
import io.quorummq.rest.api.Administration.UserChange;
import io.quorummq.rest.api.Problem;
import io.quorummq.rest.api.ProblemType;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements the console calls that describe and manage users. Only the response that generates a key contains it. */
public record ConsoleUserHandler(
        Administration cluster, ConsoleAuthenticator logins, Supplier<RoleGrants> grants, SecureRandom random) {

    CompletionStage<byte[]> describeSession(ConsoleCall call) {
        var members = describe(call.by());
        var granted = grants.get();
        members.put("mayCreate", granted.mayCreate(call.by()));
        members.put("maySend", granted.maySend(call.by()));
        members.put("managesTenants", granted.managesTenants(call.by()));
        return CompletableFuture.completedFuture(Json.bytes(members));
    }

    CompletionStage<byte[]> list(ConsoleCall call) {
        ConsoleClusterHandler.requireClusterView(call.by(), "Listing users");
        return cluster.users()
                .thenApply(all -> Json.bytes(Map.of(
                        "userList",
                        all.stream()
                                .map(user -> {
                                    var members = describe(user);
                                    if (call.by().isAdministrator()) {
                                        members.put("keyRevision", keyRevision(user));
                                    }
                                    return members;
                                })
                                .toList())));
    }

    private static Map<String, Object> describe(Credential user) {
        var members = new LinkedHashMap<String, Object>();
        members.put("user", user.secretId());
        members.put("roles", List.copyOf(user.roles()));
        members.put("seesCluster", user.seesAdministration());
        members.put("administrator", user.isAdministrator());
        members.put("tenant", user.tenant().value());
        members.put("near", user.near().orElse(""));
        members.put("unlimited", user.isUnlimited());
        members.put("keys", user.keys().size());
        members.put("revision", user.revision());
        return members;
    }

    CompletionStage<byte[]> listGrants(ConsoleCall call) {
        ConsoleClusterHandler.requireClusterView(call.by(), "Listing the grants of a user");
        return cluster.user(call.field("user")).thenApply(user -> {
            var rows = grants.get().of(user).stream()
                    .map(grant ->
                            Map.of("match", grant.match(), "role", grant.role(), "permissions", grant.permissions()))
                    .toList();
            return Json.bytes(Map.of("grantList", rows));
        });
    }

    CompletionStage<byte[]> add(ConsoleCall call) {
        requireAdministrator(call);
        var generated = Credential.generate(random);
        var name = call.field("user").isEmpty() ? generated.secretId() : call.field("user");
        var key = newKey(call, name);
        var named = valid("user", () -> new Credential(name, key));
        var granted = withRoles(named, call);
        if (granted.roles().isEmpty()) {
            throw ProblemType.INVALID_REQUEST
                    .because(
                            "A user needs a grant: name the addresses that it may send to or consume from, or a role such as "
                                    + Credential.FULL_ACCESS + " or " + Credential.VIEWER + ".")
                    .about("roles");
        }
        var user = call.field("tenant").isEmpty() ? granted : withTenant(granted, call.field("tenant"));
        return cluster.requireUnused(name)
                .thenCompose(_ -> cluster.addUser(user, ConsoleClusterHandler.author(call.by())))
                .thenApply(added -> Json.bytes(Map.of("user", name, "key", user.secretKey())));
    }

    /** The page chooses the key, so that it knows the key even if the response is lost. */
    private String newKey(ConsoleCall call, String user) {
        var given = call.field("key");
        return given.isEmpty()
                ? Credential.generate(random).secretKey()
                : valid("key", () -> NewKeys.checked(user, given));
    }

    private static Credential withTenant(Credential user, String tenant) {
        if (!TenantName.isValid(tenant)) {
            throw Problem.invalid("tenant", tenant, "the name of a tenant").about("tenant");
        }
        return user.withTenant(tenant);
    }

    CompletionStage<byte[]> setRoles(ConsoleCall call) {
        return target(call).thenCompose(user -> {
            var changed = withRoles(user, call);
            if (!changed.isAdministrator()) {
                requireOtherUser(call);
            }
            return change(
                    call,
                    new UserChange(List.copyOf(changed.roles()), false, null, false, null, false, ifRevision(call)));
        });
    }

    /** Sets the name whose shard serves a user's connections. An empty name selects the tenant's home shard. */
    CompletionStage<byte[]> setNear(ConsoleCall call) {
        var near = call.field("near");
        return target(call).thenCompose(user -> {
            valid("near", () -> user.withNear(near));
            return change(call, new UserChange(null, false, null, false, near, false, ifRevision(call)));
        });
    }

    CompletionStage<byte[]> rotateKey(ConsoleCall call) {
        return keyHolder(call).thenCompose(user -> {
            var overlaps = switch (call.field("overlap")) {
                case "1" -> true;
                case "0" -> false;
                default ->
                    throw Problem.invalid("overlap", call.field("overlap"), "1 or 0")
                            .about("overlap");
            };
            if (!overlaps && isOwn(call)) {
                throw ProblemType.CONFLICT
                        .because(
                                "Replacing your own key would end your session. Rotate it with an overlap, log in with the new key, and then remove the older one.")
                        .about("overlap");
            }
            var key = newKey(call, user.secretId());
            return change(call, new UserChange(null, false, key, overlaps, null, false, null))
                    .thenApply(changed -> Json.bytes(Map.of("user", user.secretId(), "key", key)));
        });
    }

    CompletionStage<byte[]> removeOlderKey(ConsoleCall call) {
        return keyHolder(call)
                .thenCompose(user -> isOwn(call)
                        ? logins.isValidWith(call.exchange().cookie(), user.withoutOlderKey())
                        : CompletableFuture.completedFuture(true))
                .thenCompose(keepsSession -> {
                    if (!keepsSession) {
                        throw ProblemType.CONFLICT.because(
                                "Your session uses the older key. Log in with the new key, and then remove the older one.");
                    }
                    return change(call, new UserChange(null, true, null, false, null, false, null));
                });
    }

    CompletionStage<byte[]> remove(ConsoleCall call) {
        return keyHolder(call)
                .thenCompose(user -> {
                    requireOtherUser(call);
                    return cluster.removeUser(user.secretId(), ConsoleClusterHandler.author(call.by()));
                })
                .thenApply(removed -> Json.bytes(Map.of()));
    }

    /** Returns the user that an administrator wants to change. */
    private CompletionStage<Credential> target(ConsoleCall call) {
        requireAdministrator(call);
        var tenant = call.field("tenant");
        return cluster.user(call.field("user")).thenApply(user -> {
            // Names are unique in the cluster, so another tenant's user may have taken this one.
            if (!tenant.isEmpty() && !tenant.equals(user.tenant().value())) {
                throw ProblemType.USER_NOT_FOUND.because("The tenant no longer has the user " + user.secretId() + ".");
            }
            return user;
        });
    }

    /** Works like {@link #target}, but fails if the user's keys are no longer those that the page has shown. */
    private CompletionStage<Credential> keyHolder(ConsoleCall call) {
        return target(call).thenApply(user -> {
            var shown = call.field("keyRevision");
            if (!shown.isEmpty() && !shown.equals(keyRevision(user))) {
                throw ProblemType.PRECONDITION_FAILED.because("The user's keys have changed. Nothing was done.");
            }
            return user;
        });
    }

    /** This digest is too short to confirm a guess of a key. */
    private static String keyRevision(Credential user) {
        return Revision.of(user.keys()).value().substring(0, 4);
    }

    private CompletionStage<byte[]> change(ConsoleCall call, UserChange change) {
        return cluster.changeUser(call.field("user"), change, ConsoleClusterHandler.author(call.by()))
                .thenApply(changed -> Json.bytes(Map.of()));
    }

    private static @Nullable String ifRevision(ConsoleCall call) {
        return call.field("ifRevision").isEmpty() ? null : call.field("ifRevision");
    }

    private static Credential withRoles(Credential user, ConsoleCall call) {
        return valid(
                "roles",
                () -> user.withRoles(Objects.requireNonNull(CredentialChange.splitRoles(call.field("roles")))));
    }

    private static <T> T valid(String parameter, Supplier<T> value) {
        try {
            return value.get();
        } catch (CredentialException e) {
            throw ProblemType.INVALID_REQUEST
                    .because(String.valueOf(e.getMessage()).replaceFirst("^secretId", "The name"))
                    .about(parameter);
        }
    }

    private static boolean isOwn(ConsoleCall call) {
        return call.by().secretId().equals(call.field("user"));
    }

    private static void requireOtherUser(ConsoleCall call) {
        if (isOwn(call)) {
            throw ProblemType.CONFLICT.because("This change would lock you out. Ask another administrator to make it.");
        }
    }

    private static void requireAdministrator(ConsoleCall call) {
        ConsoleClusterHandler.require(
                call.by().isAdministrator(), call.by(), "Managing users", Credential.ADMINISTRATOR);
    }
}
