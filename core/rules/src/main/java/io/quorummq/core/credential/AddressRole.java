/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import java.util.Collection;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The built-in roles whose names end with the addresses to which they apply, as in {@code quorummq-consume:billing.#}.
 * They need no {@code <security-settings>}.
 */
public enum AddressRole {
    SEND("quorummq-send:"),
    CONSUME("quorummq-consume:");

    private static final int PER_CREDENTIAL_MAX = 128;

    /** Finds a wildcard inside a word, and the separator of a fully qualified queue name. Neither can match an address. */
    private static final Pattern INVALID = Pattern.compile("[\\p{L}\\w*#-][*#]|[*#][\\p{L}\\w-]|::");

    private final String prefix;

    AddressRole(String prefix) {
        this.prefix = prefix;
    }

    /** Returns the name of this role for an address or a pattern. */
    public String on(String pattern) {
        return prefix + pattern;
    }

    /** Returns the address or pattern in the name of a role of this kind. */
    public Optional<String> patternIn(String role) {
        return role.startsWith(prefix) ? Optional.of(role.substring(prefix.length())) : Optional.empty();
    }

    public static boolean isOne(String role) {
        return role.startsWith(SEND.prefix) || role.startsWith(CONSUME.prefix);
    }

    /** Throws {@link CredentialException} unless the address roles among these roles can be assigned. */
    public static void requireValid(Collection<String> roles) {
        var own = roles.stream().filter(AddressRole::isOne).toList();
        if (own.size() > PER_CREDENTIAL_MAX) {
            throw new CredentialException(
                    "the credential has " + own.size() + " address roles; allowed: at most " + PER_CREDENTIAL_MAX);
        }
        for (var role : own) {
            var pattern = role.substring(role.indexOf(':') + 1);
            if (pattern.isEmpty() || INVALID.matcher(pattern).find()) {
                throw new CredentialException("role \"" + CredentialException.shown(role)
                        + "\" is not allowed: it must end with an address such as orders, or with a pattern in which"
                        + " * and # are whole words, such as billing.#");
            }
        }
    }
}
