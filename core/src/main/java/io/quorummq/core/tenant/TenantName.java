/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import io.quorummq.core.CmqError;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Whose queues, topics and credentials these are. The queue {@code orders} of tenant {@code acme} is at the address
 * {@code acme.orders}; that of the default tenant at {@code orders}.
 */
public record TenantName(String value) {
    private static final Pattern FORM = Pattern.compile("[a-z][a-z0-9-]{0,31}");

    /** Has all that no other tenant has. */
    public static final TenantName DEFAULT = new TenantName("default");

    /** Refuses with 4000/10350 what cannot be the first word of an address. */
    public TenantName {
        if (!isValid(value)) {
            throw CmqError.OUT_OF_RANGE.because(
                    "tenant", value, "1 to 32 lowercase letters, digits and hyphens, beginning with a letter");
        }
    }

    public static boolean isValid(String value) {
        return FORM.matcher(value).matches();
    }

    /** The tenant that an address names by its first word, whether there is such a tenant or not. */
    public static TenantName namedBy(String address) {
        var dot = address.indexOf('.');
        var word = dot < 0 ? "" : address.substring(0, dot).toLowerCase(Locale.ROOT);
        return dot > 0 && isValid(word) ? new TenantName(word) : DEFAULT;
    }

    public boolean isDefault() {
        return equals(DEFAULT);
    }

    /** Where this tenant has what it knows by this name. */
    public String addressOf(String name) {
        return isDefault() ? name : value + '.' + name;
    }

    /** The other way; an address that is not this tenant's stays as it is. */
    public String nameOf(String address) {
        var prefix = addressOf("");
        return address.startsWith(prefix) ? address.substring(prefix.length()) : address;
    }

    @Override
    public String toString() {
        return value;
    }
}
