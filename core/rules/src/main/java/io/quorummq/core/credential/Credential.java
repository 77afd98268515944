/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import io.quorummq.core.CmqException;
import io.quorummq.core.Revision;
import io.quorummq.core.tenant.TenantName;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A credential, consisting of an ID and a key. For JMS and AMQP they are the user name and the password; for signed
 * HTTP requests the key is the HMAC key. The credential of an {@linkplain ExternalAccount external user} has no key and is
 * never stored.
 *
 * @param olderKey the previous key, for as long as it is still valid
 * @param roles the built-in roles and those of {@code <security-settings>}; the credential may do only what they grant
 * @param target the name whose shard serves the credential's connections; null for the home shard of its tenant
 */
public record Credential(
        String secretId,
        String secretKey,
        @Nullable String olderKey,
        Set<String> roles,
        TenantName tenant,
        @Nullable LoginTarget target) {
    /** The role that has all permissions. In the default tenant, it also manages users, keys and the configuration. */
    public static final String ADMINISTRATOR = "quorummq-admin";

    /** The role that has all permissions on queues, topics and messages, but no part in administration. */
    public static final String FULL_ACCESS = "quorummq-full-access";

    /** The role that sees everything except message bodies and secrets, and changes nothing. */
    public static final String VIEWER = "quorummq-viewer";

    private static final String SIGNING_PREFIX = "AKID";
    private static final String GENERATED = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private static final int GENERATED_CHARACTERS = 32;

    private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,127}");
    /** Allows only visible ASCII characters, which no protocol's string normalization changes. */
    private static final Pattern KEY = Pattern.compile("[\\x21-\\x7e]{1,256}");
    /** Matches the role names that broker.xml can express. */
    private static final Pattern ROLE = Pattern.compile("[^\\s,\\p{Cntrl}]{1,128}");

    /**
     * Throws {@link CredentialException} for values that cannot be stored or that some protocol cannot transmit
     * unchanged.
     */
    public Credential {
        if (!secretKey.isEmpty() || !ExternalAccount.isId(secretId)) {
            requireId(secretId);
            requireKey(secretId, secretKey);
        }
        if (olderKey != null) {
            requireKey(secretId, olderKey);
        }
        roles.forEach(Credential::requireRole);
        roles = Collections.unmodifiableSet(new TreeSet<>(roles));
    }

    /** Creates a credential that the home shard of its tenant serves. */
    public Credential(
            String secretId, String secretKey, @Nullable String olderKey, Set<String> roles, TenantName tenant) {
        this(secretId, secretKey, olderKey, roles, tenant, null);
    }

    /** Creates a credential of the default tenant. */
    public Credential(String secretId, String secretKey, @Nullable String olderKey, Set<String> roles) {
        this(secretId, secretKey, olderKey, roles, TenantName.DEFAULT);
    }

    /** Creates a credential with one key and no access. */
    public Credential(String secretId, String secretKey) {
        this(secretId, secretKey, null, Set.of());
    }

    private static void requireId(String secretId) {
        if (!ID.matcher(secretId).matches()) {
            throw new CredentialException("secretId \"" + CredentialException.shown(secretId)
                    + "\" is not allowed: 1 to 128 letters, digits and . _ @ -, beginning with a letter or a digit");
        }
    }

    private static void requireKey(String secretId, String key) {
        if (!KEY.matcher(key).matches()) {
            throw new CredentialException("the secretKey of " + secretId
                    + " is not allowed: 1 to 256 visible ASCII characters without spaces");
        }
    }

    /** Throws {@link CredentialException} unless the text is a valid role name. */
    public static void requireRole(String role) {
        if (!isRole(role)) {
            throw new CredentialException("role \"" + CredentialException.shown(role)
                    + "\" is not allowed: 1 to 128 characters without spaces or commas");
        }
    }

    /** Returns whether the text is a valid role name. */
    public static boolean isRole(String text) {
        return ROLE.matcher(text).matches();
    }

    /** Returns whether the role has its permissions without any {@code <security-settings>}. */
    public static boolean isBuiltInRole(String role) {
        return role.equals(ADMINISTRATOR) || role.equals(FULL_ACCESS) || role.equals(VIEWER) || AddressRole.isOne(role);
    }

    /** Generates a credential that can sign requests, with 190 random bits each in the ID and the key. */
    public static Credential generate(SecureRandom random) {
        return new Credential(SIGNING_PREFIX + randomText(random), randomText(random));
    }

    private static String randomText(SecureRandom random) {
        var text = new StringBuilder(GENERATED_CHARACTERS);
        for (var i = 0; i < GENERATED_CHARACTERS; i++) {
            text.append(GENERATED.charAt(random.nextInt(GENERATED.length())));
        }
        return text.toString();
    }

    /** Returns whether a login module has authenticated this user. */
    public boolean isExternal() {
        return secretKey.isEmpty();
    }

    /** Returns the ID of a built-in credential, or the name that the login module reported for an external user. */
    public String userName() {
        return isExternal() ? ExternalAccount.nameIn(secretId) : secretId;
    }

    /** Returns the text for which {@link Credentials#findAccount} returns this credential on any node. */
    public String account() {
        return isExternal() ? secretId + ' ' + String.join(",", roles) : secretId;
    }

    /** Returns whether this credential can sign HTTP requests. CMQ requires an ID that begins with {@code AKID}. */
    public boolean canSign() {
        return canSign(secretId);
    }

    /** Returns whether a credential with this ID can sign HTTP requests. */
    public static boolean canSign(String secretId) {
        return secretId.startsWith(SIGNING_PREFIX);
    }

    /** Returns a copy with exactly these roles. An empty collection allows nothing. */
    public Credential withRoles(Collection<String> names) {
        return new Credential(secretId, secretKey, olderKey, Set.copyOf(names), tenant, target);
    }

    /** Returns a copy whose only role is {@link #FULL_ACCESS}. */
    public Credential withFullAccess() {
        return withRoles(Set.of(FULL_ACCESS));
    }

    /** Returns a copy that belongs to the named tenant. Throws if the tenant name is invalid. */
    public Credential withTenant(String name) {
        try {
            return new Credential(secretId, secretKey, olderKey, roles, new TenantName(name), target)
                    .withNear(near().orElse(""));
        } catch (CmqException e) {
            throw new CredentialException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns the name of the {@link #target} as the option {@code --near} takes it. */
    public Optional<String> near() {
        return target == null ? Optional.empty() : Optional.of(target.textFor(tenant));
    }

    /**
     * Returns a copy whose target is a name of its own tenant, with or without the tenant's prefix. An empty name removes
     * the target.
     */
    public Credential withNear(String name) {
        return withNear(name, other -> false);
    }

    /**
     * Works like {@link #withNear(String)}, but lets a credential of the default tenant name an address of another one.
     * The tenant is stored, because a gateway does not know which tenants exist.
     */
    public Credential withNear(String name, Predicate<TenantName> exists) {
        var named = TenantName.namedBy(name);
        var owner = tenant.isDefault() && exists.test(named) ? named : tenant;
        var relative = named.equals(owner) ? name.substring(owner.addressOf("").length()) : name;
        var near = name.isEmpty() ? null : new LoginTarget(owner, relative);
        return new Credential(secretId, secretKey, olderKey, roles, tenant, near);
    }

    /**
     * Returns a copy with a new key, in which the current key stays valid. Throws if the credential already has two
     * keys.
     */
    public Credential withKey(String newKey) {
        if (olderKey != null) {
            throw CredentialException.twoKeys(secretId);
        }
        return newKey.equals(secretKey) ? this : new Credential(secretId, newKey, secretKey, roles, tenant, target);
    }

    /** Returns a copy that has only the newest key. */
    public Credential withoutOlderKey() {
        return new Credential(secretId, secretKey, null, roles, tenant, target);
    }

    /** Returns a text that changes with the roles and the target, and says nothing about the keys. */
    public String revision() {
        return Revision.of(roles, near()).value();
    }

    /** Returns the valid keys, newest first. */
    public List<String> keys() {
        if (isExternal()) {
            return List.of();
        }
        return olderKey == null ? List.of(secretKey) : List.of(secretKey, olderKey);
    }

    /** Returns the keys that are not hashed. Only these can be used for signing. */
    public List<String> plaintextKeys() {
        return keys().stream().filter(StoredKeys::isPlaintext).toList();
    }

    /** Returns whether the credential has all permissions in its tenant, regardless of {@code <security-settings>}. */
    public boolean isUnlimited() {
        return roles.contains(FULL_ACCESS) || roles.contains(ADMINISTRATOR);
    }

    public boolean isViewer() {
        return roles.contains(VIEWER);
    }

    public boolean hasAddressRole() {
        return roles.stream().anyMatch(AddressRole::isOne);
    }

    /** Returns whether the credential has all permissions in all tenants. That does not make it an administrator. */
    public boolean hasFullAccess() {
        return tenant.isDefault() && isUnlimited();
    }

    /** Returns whether the credential may see the cluster, its users and its configuration, without their secrets. */
    public boolean seesAdministration() {
        return isAdministrator() || (tenant.isDefault() && isViewer());
    }

    /** Returns whether the credential may manage users, keys and the configuration without access to a node's files. */
    public boolean isAdministrator() {
        return tenant.isDefault() && roles.contains(ADMINISTRATOR);
    }

    /** Returns the error for an operation that needs a role in the default tenant, which says how to grant the role. */
    public String denial(String operation, String role) {
        var required = operation + " requires the role " + role + " in the tenant default.";
        if (!tenant.isDefault()) {
            return required;
        }
        return required
                + (isExternal()
                        ? " To grant it, map the user or a group to it in LoginPlugin."
                        : " To grant it, run 'quorummq credential set " + secretId + " --role " + role + "' on a node"
                                + (roles.isEmpty() || role.equals(ADMINISTRATOR)
                                        ? "."
                                        : ", with another --role for each role that it is to keep: "
                                                + String.join(", ", roles) + "."));
    }

    /**
     * Returns whether this credential can replace the other one without removing any key or permission, and without
     * moving its connections.
     */
    boolean includes(Credential other) {
        return keys().containsAll(other.keys()) && allowsAllOf(other) && Objects.equals(target, other.target);
    }

    /** Returns whether this credential belongs to the same tenant as the other one and has all of its roles. */
    public boolean allowsAllOf(Credential other) {
        return tenant.equals(other.tenant) && (isUnlimited() || roles.containsAll(other.roles));
    }

    /** Returns only the ID, so that a key cannot reach a log by accident. */
    @Override
    public String toString() {
        return "Credential[" + secretId + "]";
    }
}
