/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.Accounts;
import io.quorummq.core.tenant.TenantName;
import java.net.URLDecoder;
import java.text.Normalizer;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The two texts that stand for an external user. The ID, such as {@code external:alice} or {@code external.acme:alice},
 * names the user and the tenant. It appears in logs and as the owner of stored objects. The account is the ID followed by
 * a space and the roles of one login, so any node can check its permissions without asking the directory.
 *
 * <p>Neither text proves anything. An account must come from {@link ExternalLogins} or from another node, and never from
 * a client.
 */
public final class ExternalAccount {
    /** The maximum length of a user name. */
    public static final int NAME_CHARACTERS_MAX = 256;

    private static final String PREFIX = "external";
    private static final Pattern ID = Pattern.compile(PREFIX + "(?:\\.([a-z][a-z0-9-]{0,31}))?:[^ ]+");

    /** Matches the characters that are percent-encoded, so that an ID is one visible word. */
    private static final Pattern RESERVED = Pattern.compile("[%\\p{Z}\\p{C}]");

    /** Matches the spaces, invisible characters and accents that a directory may ignore when it compares names. */
    private static final Pattern INSIGNIFICANT = Pattern.compile("[\\p{Z}\\p{C}\\p{M}]");

    private static final HexFormat ENCODING = HexFormat.of().withPrefix("%").withUpperCase();

    private ExternalAccount() {}

    /**
     * Creates the credential of an external user. It has no key.
     *
     * @throws CredentialException if the name or a role is invalid
     */
    public static Credential of(String name, TenantName tenant, Set<String> roles) {
        if (name.isEmpty() || name.length() > NAME_CHARACTERS_MAX) {
            throw new CredentialException("user name \"" + CredentialException.shown(name) + "\" is not allowed: 1 to "
                    + NAME_CHARACTERS_MAX + " characters");
        }
        var encoded = RESERVED.matcher(name)
                .replaceAll(found -> ENCODING.formatHex(found.group().getBytes(UTF_8)));
        var id = PREFIX + (tenant.isDefault() ? "" : "." + tenant) + ":" + encoded;
        return new Credential(id, "", null, roles, tenant);
    }

    /** Returns the credential that an account describes. An ID alone describes a credential without roles. */
    public static Optional<Credential> parse(String account) {
        if (!account.startsWith(PREFIX)) {
            return Optional.empty();
        }
        var id = Accounts.idOf(account);
        var form = ID.matcher(id);
        if (!form.matches()) {
            return Optional.empty();
        }
        var tenant = form.group(1) == null ? TenantName.DEFAULT : new TenantName(form.group(1));
        var roles = Stream.of(account.substring(id.length()).strip().split(",", -1))
                .filter(role -> !role.isEmpty())
                .collect(Collectors.toSet());
        try {
            return Optional.of(new Credential(id, "", null, roles, tenant));
        } catch (CredentialException invalidRole) {
            return Optional.empty();
        }
    }

    /** Returns a text that is equal for names that differ only in case, accents or spaces. */
    public static String fold(String text) {
        // Normalizing takes quadratic time for a run of combining marks. A longer text is not a valid name.
        var start = text.substring(0, Math.min(text.length(), 2 * NAME_CHARACTERS_MAX));
        return INSIGNIFICANT
                .matcher(Normalizer.normalize(start, Normalizer.Form.NFKD))
                .replaceAll("")
                .toUpperCase(Locale.ROOT);
    }

    /**
     * Returns a key for limits per user, which all spellings of an external user's name share. Any other ID is returned
     * unchanged.
     */
    public static String foldId(String id) {
        return isId(id) ? id.substring(0, id.indexOf(':') + 1) + fold(nameIn(id)) : id;
    }

    static boolean isId(String text) {
        return ID.matcher(text).matches();
    }

    /** Returns the name that the login module reported for the user with this ID. Any other ID is returned unchanged. */
    public static String nameIn(String id) {
        if (!isId(id)) {
            return id;
        }
        return URLDecoder.decode(id.substring(id.indexOf(':') + 1).replace("+", "%2B"), UTF_8);
    }
}
