/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.admin;

import io.quorummq.cli.client.RestClient;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.control.protocol.CredentialChange;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.definitions.User;
import io.quorummq.definitions.UserRegistry;
import java.net.HttpURLConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Manages the credentials of a cluster through the REST API, which never discloses a stored key. */
record RemoteUsers(RestClient rest) implements UserRegistry {

    private static final Set<Integer> REJECTED = Set.of(
            HttpURLConnection.HTTP_BAD_REQUEST, HttpURLConnection.HTTP_NOT_FOUND, HttpURLConnection.HTTP_CONFLICT);

    /** Fails if a command that needs the stored keys cannot get them. */
    static void requireKeys(UserRegistry users, String option) {
        if (users.isRemote()) {
            throw new ConfigurationException(option + " requires a node's instance directory, because the REST API"
                    + " does not disclose keys: specify --home instead of --endpoint");
        }
    }

    @Override
    public List<User> list() {
        var users = new ArrayList<User>();
        var cursor = "";
        do {
            var page = rest.get("users?limit=500" + (cursor.isEmpty() ? "" : "&cursor=" + cursor));
            page.rows("users").forEach(row -> users.add(user(row)));
            cursor = page.text("nextCursor");
        } while (!cursor.isEmpty());
        return users;
    }

    private static User user(ResponseRow row) {
        return new User(
                row.text("name"),
                row.text("tenant"),
                row.members().get("roles") instanceof List<?> roles
                        ? roles.stream().map(String::valueOf).toList()
                        : List.of(Credential.FULL_ACCESS), // Earlier releases omit this role.
                Optional.of(row.text("near")).filter(near -> !near.isEmpty()),
                row.number("keys") > 1,
                List.of());
    }

    @Override
    public boolean hasKey(User user, String key) {
        var response = rest.call("POST", pathOf(user.secretId()) + "/check-key", Map.of("secretKey", key));
        return Boolean.TRUE.equals(response.members().get("valid"));
    }

    @Override
    public boolean isRemote() {
        return true;
    }

    @Override
    public boolean enforcesRoles() {
        return Boolean.TRUE.equals(rest.get("users?limit=1").members().get("rolesEnforced"));
    }

    @Override
    public void add(Credential added) {
        var members =
                new HashMap<String, Object>(Map.of("tenant", added.tenant().value(), "secretKey", added.secretKey()));
        members.put("roles", List.copyOf(added.roles()));
        added.near().ifPresent(near -> members.put("near", near));
        write("PUT", added.secretId(), members);
    }

    @Override
    public void change(String secretId, CredentialChange change) {
        var members = new HashMap<String, @Nullable Object>(
                Map.of("removeOlderKey", change.isOlderKeyDropped(), "confirm", change.isConfirmed()));
        Optional.ofNullable(change.roles()).ifPresent(roles -> members.put("roles", roles));
        Optional.ofNullable(change.newKey())
                .ifPresent(key -> members.putAll(Map.of("secretKey", key, "overlap", !change.replacesKeys())));
        Optional.ofNullable(change.near()).ifPresent(near -> members.put("near", near.isEmpty() ? null : near));
        write("PATCH", secretId, members);
    }

    @Override
    public void remove(String secretId) {
        write("DELETE", secretId, Map.of());
    }

    private void write(String method, String secretId, Map<String, ?> members) {
        try {
            rest.call(method, pathOf(secretId), members);
        } catch (RestClient.RestException e) {
            throw REJECTED.contains(e.status()) ? new CredentialException(String.valueOf(e.getMessage()), e) : e;
        }
    }

    private static String pathOf(String secretId) {
        return "users/" + RestClient.segment(secretId);
    }
}
