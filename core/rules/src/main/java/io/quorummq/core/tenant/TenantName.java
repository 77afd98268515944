/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import io.quorummq.core.CmqError;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * The name of a tenant, which owns queues, topics and credentials. The queue {@code orders} of tenant {@code acme} has
 * the address {@code acme.orders}, and that of the default tenant has the address {@code orders}.
 */
public record TenantName(String value) {
    private static final Pattern FORM = Pattern.compile("[a-z][a-z0-9-]{0,31}");

    /** The tenant that owns everything that no other tenant owns. */
    public static final TenantName DEFAULT = new TenantName("default");

    /** Rejects a name that cannot be the first word of an address with 4000/10350. */
    public TenantName {
        if (!isValid(value)) {
            throw CmqError.OUT_OF_RANGE.because(
                    "tenant", value, "1 to 32 lowercase letters, digits and hyphens, beginning with a letter");
        }
    }

    public static boolean isValid(String value) {
        return FORM.matcher(value).matches();
    }

    /** Returns the tenant named by the first word of an address, whether or not that tenant exists. */
    public static TenantName namedBy(String address) {
        var dot = address.indexOf('.');
        var word = dot < 0 ? "" : address.substring(0, dot).toLowerCase(Locale.ROOT);
        return dot > 0 && isValid(word) ? new TenantName(word) : DEFAULT;
    }

    public boolean isDefault() {
        return equals(DEFAULT);
    }

    /** Returns the address for a name in this tenant's namespace. */
    public String addressOf(String name) {
        return isDefault() ? name : value + '.' + name;
    }

    /** Returns this tenant's name for an address. An address of another tenant is returned unchanged. */
    public String nameOf(String address) {
        var prefix = addressOf("");
        return address.startsWith(prefix) ? address.substring(prefix.length()) : address;
    }

    @Override
    public String toString() {
        return value;
    }
}
