/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import io.quorummq.core.CmqException;
import io.quorummq.core.tenant.TenantName;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One login: the id, which is the user name of JMS and AMQP, and the key, which is the password there and the HMAC key
 * of signed HTTP requests.
 *
 * @param olderKey the key before this one, as long as it is valid too
 * @param roles what {@code <security-settings>} grant permissions to; null where none were ever given, which allows everything
 */
public record Credential(
        String secretId,
        String secretKey,
        @Nullable String olderKey,
        @Nullable Set<String> roles,
        TenantName tenant) {
    /** Whoever has this role may do everything, whatever {@code <security-settings>} say. */
    public static final String ADMINISTRATOR = "quorummq-admin";

    private static final String SIGNING_PREFIX = "AKID";
    private static final String GENERATED = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private static final int GENERATED_CHARACTERS = 32;
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,127}");
    /** Visible ASCII only, which every protocol's own string preparation leaves as it is. */
    private static final Pattern KEY = Pattern.compile("[\\x21-\\x7e]{1,256}");
    /** As broker.xml can name it. */
    private static final Pattern ROLE = Pattern.compile("[^\\s,\\p{Cntrl}]{1,128}");

    /** Refuses with {@link CredentialException} what cannot be stored or sent unchanged by every protocol. */
    public Credential {
        if (!ID.matcher(secretId).matches()) {
            throw new CredentialException("secretId \"" + CredentialException.shown(secretId)
                    + "\" is not allowed: 1 to 128 letters, digits and . _ @ -, beginning with a letter or a digit");
        }
        requireKey(secretId, secretKey);
        if (olderKey != null) {
            requireKey(secretId, olderKey);
        }
        if (roles != null) {
            roles.forEach(Credential::requireRole);
            roles = Collections.unmodifiableSet(new TreeSet<>(roles));
        }
    }

    /** Of the default tenant. */
    public Credential(String secretId, String secretKey, @Nullable String olderKey, @Nullable Set<String> roles) {
        this(secretId, secretKey, olderKey, roles, TenantName.DEFAULT);
    }

    /** A credential with one key, to which no roles were given. */
    public Credential(String secretId, String secretKey) {
        this(secretId, secretKey, null, null);
    }

    private static void requireKey(String secretId, String key) {
        if (!KEY.matcher(key).matches()) {
            throw new CredentialException("the secretKey of " + secretId
                    + " is not allowed: 1 to 256 visible ASCII characters without spaces");
        }
    }

    private static void requireRole(String role) {
        if (!ROLE.matcher(role).matches()) {
            throw new CredentialException("role \"" + CredentialException.shown(role)
                    + "\" is not allowed: 1 to 128 characters without spaces or commas");
        }
    }

    /** A new credential that can sign, with 190 random bits in the id and as many in the key. */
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

    /** Whether HTTP requests can be signed by this credential: CMQ demands ids that begin with {@code AKID}. */
    public boolean canSign() {
        return canSign(secretId);
    }

    /** Whether an id of this form can sign HTTP requests. */
    public static boolean canSign(String secretId) {
        return secretId.startsWith(SIGNING_PREFIX);
    }

    /** The same with these roles alone; none allow nothing. */
    public Credential withRoles(Collection<String> names) {
        return new Credential(secretId, secretKey, olderKey, Set.copyOf(names), tenant);
    }

    /** The same of this tenant; refuses a name that no tenant can have. */
    public Credential in(String name) {
        try {
            return new Credential(secretId, secretKey, olderKey, roles, new TenantName(name));
        } catch (CmqException e) {
            throw new CredentialException(String.valueOf(e.getMessage()), e);
        }
    }

    /** The same with a new key; the one it has stays valid. Refuses a third. */
    public Credential withKey(String newKey) {
        if (olderKey != null) {
            throw new CredentialException(
                    "credential " + secretId + " already has two keys: remove the older one first");
        }
        return newKey.equals(secretKey) ? this : new Credential(secretId, newKey, secretKey, roles, tenant);
    }

    /** The same with its newest key alone. */
    public Credential withoutOlderKey() {
        return new Credential(secretId, secretKey, null, roles, tenant);
    }

    /** The keys that are valid, the newest first. */
    public List<String> keys() {
        return olderKey == null ? List.of(secretKey) : List.of(secretKey, olderKey);
    }

    /** Those that can sign and answer SCRAM: all but hashes. */
    public List<String> clearKeys() {
        return keys().stream().filter(key -> !HashedKey.isHashed(key)).toList();
    }

    /** Whether it may do everything in its tenant, whatever {@code <security-settings>} say. */
    public boolean isUnlimited() {
        return roles == null || roles.contains(ADMINISTRATOR);
    }

    /** Whether it may do everything in the whole cluster. */
    public boolean isAdministrator() {
        return tenant.isDefault() && isUnlimited();
    }

    /** Whether nobody loses anything when this one takes the place of the other. */
    boolean includes(Credential other) {
        return keys().containsAll(other.keys()) && allowsAllOf(other);
    }

    /** Whether it has every role of the other. */
    public boolean allowsAllOf(Credential other) {
        if (!tenant.equals(other.tenant)) {
            return false;
        }
        return isUnlimited()
                || (roles != null && other.roles != null && !other.isUnlimited() && roles.containsAll(other.roles));
    }

    /** The id alone: a key must not reach a log by accident. */
    @Override
    public String toString() {
        return "Credential[" + secretId + "]";
    }
}
