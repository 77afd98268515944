/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.credential.ExternalLogins;
import io.quorummq.core.tenant.TenantName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Resolves the users that an engine knows by name: built-in credentials, the accounts of external callers, and the IDs of
 * external users. Such an ID has the roles that all of the user's open connections have, and none without a connection.
 * It must not be used to authenticate a client.
 */
final class EngineAccounts implements Credentials {
    private final Credentials builtIn;
    private final Map<ExternalLogin, Credential> open = new HashMap<>();

    /** For each ID, how many open logins have each of its credentials. The inner maps are immutable. */
    private final Map<String, Map<Credential, Integer>> connected = new ConcurrentHashMap<>();

    EngineAccounts(Credentials builtIn) {
        this.builtIn = builtIn;
    }

    @Override
    public Optional<Credential> find(String account) {
        var variants = connected.get(account);
        return variants == null
                ? builtIn.findAccount(account)
                : variants.keySet().stream().reduce(EngineAccounts::common);
    }

    private static Credential common(Credential one, Credential other) {
        if (one.allowsAllOf(other)) {
            return other;
        }
        if (other.allowsAllOf(one)) {
            return one;
        }
        var roles = new HashSet<>(one.roles());
        roles.retainAll(other.roles());
        return one.withRoles(roles);
    }

    @Override
    public List<Credential> allOf(TenantName tenant) {
        return builtIn.allOf(tenant);
    }

    @Override
    public String serialOf(String secretId) {
        return builtIn.serialOf(secretId);
    }

    @Override
    public boolean haveHashes() {
        return builtIn.haveHashes();
    }

    @Override
    public ExternalLogins externalLogins() {
        return builtIn.externalLogins();
    }

    synchronized void add(ExternalLogin login) {
        var credential = login.credential();
        open.put(login, credential);
        count(credential, 1);
    }

    /** Applies the current roles of a login, unless it has been removed. */
    synchronized void update(ExternalLogin login) {
        var before = open.get(login);
        if (before != null) {
            add(login);
            count(before, -1);
        }
    }

    synchronized void remove(ExternalLogin login) {
        var credential = open.remove(login);
        if (credential != null) {
            count(credential, -1);
        }
    }

    private void count(Credential credential, int change) {
        var variants = new HashMap<>(connected.getOrDefault(credential.secretId(), Map.of()));
        variants.put(credential, variants.getOrDefault(credential, 0) + change);
        variants.remove(credential, 0);
        if (variants.isEmpty()) {
            connected.remove(credential.secretId());
        } else {
            connected.put(credential.secretId(), Map.copyOf(variants));
        }
    }

    synchronized List<ExternalLogin> openLogins() {
        return List.copyOf(open.keySet());
    }
}
