/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static io.quorummq.rest.api.Field.flag;
import static io.quorummq.rest.api.Field.integer;
import static io.quorummq.rest.api.Field.objects;
import static io.quorummq.rest.api.Field.text;
import static io.quorummq.rest.api.Field.texts;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.credential.NewKeys;
import io.quorummq.core.credential.StoredKeys;
import io.quorummq.core.tenant.TenantName;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.Response;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.eclipse.jetty.http.HttpStatus;
import org.jspecify.annotations.Nullable;

/** Creates, lists, changes and deletes the built-in users. No response contains a stored key. */
@Path(RestApi.ROOT)
public final class UserResource {

    private static final String ONE = "users/{user}";
    private static final Field ROLES = texts("roles").mayBeEmpty();
    private static final Field NEAR = text("near").removable();
    private static final Field KEY = text("secretKey");

    static final Schema USER = Schema.of(
            text("name").required(),
            text("tenant").required(),
            ROLES,
            NEAR,
            integer("keys").required());
    static final Schema USER_PAGE =
            Schema.of(objects("users", USER).required(), flag("rolesEnforced").required(), Paging.NEXT_CURSOR);
    static final Schema CREATED = Schema.of(text("name").required(), KEY);
    static final Schema KEY_CHECK = Schema.of(flag("valid").required());

    private final SecureRandom random = new SecureRandom();

    @GET
    @Path("users")
    public CompletionStage<Response> listUsers(ContainerRequestContext context) {
        var call = RestCall.withQuery(context, Paging.QUERY);
        var selection = Paging.Selection.of(call);
        var tenant = call.optional("tenant");
        return call.administer(access -> access.view().users().thenApply(all -> {
            var users = all.stream()
                    .filter(user -> tenant.map(user.tenant().value()::equals).orElse(true))
                    .map(UserResource::describe);
            var members = selection.page("users", users);
            members.put("rolesEnforced", access.view().enforcesRoles());
            return RestCall.json(HttpStatus.OK_200, members);
        }));
    }

    @PUT
    @Path(ONE)
    public CompletionStage<Response> createUser(ContainerRequestContext context) {
        var call = RestCall.ofCluster(context, Schema.NONE, Schema.of(text("tenant"), ROLES, NEAR, KEY), USER);
        return call.administer(access -> {
            var roles = roles(call);
            var given = call.optional(KEY.name());
            var key = given.map(chosen -> NewKeys.checked(call.required("user"), chosen))
                    .orElseGet(() -> Credential.generate(random).secretKey());
            var user = new Credential(call.required("user"), key)
                    .withRoles(Objects.requireNonNullElse(roles, List.of()))
                    .withTenant(call.optional("tenant").orElse(TenantName.DEFAULT.value()))
                    .withNear(Objects.requireNonNullElse(near(call), ""));
            var created = new LinkedHashMap<String, Object>(Map.of("name", user.secretId()));
            if (given.isEmpty()) {
                created.put(KEY.name(), key);
            }
            return access.cluster()
                    .requireUnused(user.secretId())
                    .thenCompose(_ -> {
                        if (roles == null) {
                            throw CredentialException.noGrant(user.secretId());
                        }
                        return access.cluster().addUser(user, access.author());
                    })
                    .thenApply(added -> RestCall.json(HttpStatus.CREATED_201, created));
        });
    }

    @GET
    @Path(ONE)
    public CompletionStage<Response> getUser(ContainerRequestContext context) {
        var call = RestCall.ofCluster(context);
        return call.administer(access ->
                existing(call, access.view()).thenApply(user -> RestCall.json(HttpStatus.OK_200, describe(user))));
    }

    @PATCH
    @Path(ONE)
    public CompletionStage<Response> updateUser(ContainerRequestContext context) {
        var members = Schema.of(ROLES, NEAR, KEY, flag("overlap"), flag("removeOlderKey"), flag("confirm"));
        var call = RestCall.ofCluster(context, Schema.NONE, members, USER);
        return call.administer(access -> existing(call, access.cluster())
                .thenCompose(user -> {
                    call.requireUnchanged("tenant", user.tenant().value());
                    var change = difference(call, user);
                    var roles = change.roles();
                    var changed = roles == null ? user : user.withRoles(roles);
                    if (!changed.isAdministrator()) {
                        requireOtherUser(access, user);
                    }
                    return access.cluster().changeUser(user.secretId(), change, access.author());
                })
                .thenApply(changed -> Response.noContent().build()));
    }

    @DELETE
    @Path(ONE)
    public CompletionStage<Response> deleteUser(ContainerRequestContext context) {
        var call = RestCall.ofCluster(context);
        return call.administer(access -> existing(call, access.cluster())
                .thenCompose(user -> {
                    requireOtherUser(access, user);
                    return access.cluster().removeUser(user.secretId(), access.author());
                })
                .thenApply(removed -> Response.noContent().build()));
    }

    /** Lets a client compare a key with the stored ones, which it cannot read. */
    @POST
    @Path(ONE + "/check-key")
    public CompletionStage<Response> checkKey(ContainerRequestContext context) {
        var call = RestCall.ofCluster(context, Schema.NONE, Schema.of(KEY.required()), Schema.NONE);
        return call.administer(access -> existing(call, access.cluster())
                .thenApply(user ->
                        RestCall.json(HttpStatus.OK_200, Map.of("valid", hasKey(user, call.required(KEY.name()))))));
    }

    /** Leaves out what the user already has, so that a request can be repeated. */
    private static Administration.UserChange difference(RestCall call, Credential user) {
        var isOlderKeyRemoved = Boolean.TRUE.equals(call.members().get("removeOlderKey"));
        var kept = isOlderKeyRemoved ? user.withoutOlderKey() : user;
        var overlaps = Boolean.TRUE.equals(call.members().get("overlap"));
        var dropsAKey = !overlaps && kept.olderKey() != null;
        var key = call.optional(KEY.name())
                .map(given ->
                        NewKeys.isShort(given) && hasKey(user, given) ? given : NewKeys.checked(user.secretId(), given))
                .filter(given -> dropsAKey || !hasKey(kept, given));
        var _ = key.map(user.withoutOlderKey()::withKey); // Validates the key.
        var roles = roles(call);
        var near = near(call);
        return new Administration.UserChange(
                roles == null || Set.copyOf(roles).equals(user.roles()) ? null : roles,
                isOlderKeyRemoved,
                key.orElse(null),
                overlaps,
                user.near().orElse("").equals(near) ? null : near,
                Boolean.TRUE.equals(call.members().get("confirm")),
                null);
    }

    private static boolean hasKey(Credential user, String key) {
        return StoredKeys.contain(user.keys(), key);
    }

    private static @Nullable List<String> roles(RestCall call) {
        return call.members().get(ROLES.name()) instanceof List<?> roles
                ? roles.stream().map(String::valueOf).toList()
                : null;
    }

    /** Returns null if the request lacks the member, and an empty name if the member is null. */
    private static @Nullable String near(RestCall call) {
        return call.members().containsKey(NEAR.name())
                ? Objects.toString(call.members().get(NEAR.name()), "")
                : null;
    }

    private static void requireOtherUser(AdminAccess access, Credential user) {
        if (access.caller().secretId().equals(user.secretId())) {
            throw ProblemType.CONFLICT.because(
                    "This change would lock you out. Make it with another administrator's credential.");
        }
    }

    private static CompletionStage<Credential> existing(RestCall call, Administration cluster) {
        return cluster.user(call.required("user"));
    }

    private static Map<String, Object> describe(Credential user) {
        var members = new LinkedHashMap<String, Object>();
        members.put("name", user.secretId());
        members.put("tenant", user.tenant().value());
        members.put(ROLES.name(), List.copyOf(user.roles()));
        user.near().ifPresent(near -> members.put(NEAR.name(), near));
        members.put("keys", user.keys().size());
        return members;
    }
}
