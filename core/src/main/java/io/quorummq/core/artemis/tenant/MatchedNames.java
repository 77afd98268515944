/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.tenant.NamePrefix;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.activemq.artemis.core.config.WildcardConfiguration;

/**
 * The tenant-relative names from which the consumers of an address can receive messages.
 *
 * @param name the address itself, or the name that a pattern such as {@code orders.#} matches apart from its prefix
 * @param prefix the text before the first wildcard, if the address has one
 */
public record MatchedNames(Optional<String> name, Optional<NamePrefix> prefix) {
    static final MatchedNames ALL = new MatchedNames(Optional.empty(), Optional.of(NamePrefix.ALL));

    public static MatchedNames of(TenantName tenant, String address, WildcardConfiguration wildcards) {
        var relative = TenantResolver.relativeName(tenant, address);
        var first = IntStream.of(wildcards.getAnyWords(), wildcards.getSingleWord())
                .map(relative::indexOf)
                .filter(index -> index >= 0)
                .min();
        if (first.isEmpty() || !wildcards.isWild(address)) {
            return new MatchedNames(Optional.of(relative), Optional.empty());
        }
        var prefix = relative.substring(0, first.getAsInt());
        var mayEndEarly = relative.charAt(prefix.length()) == wildcards.getAnyWords()
                && prefix.endsWith(wildcards.getDelimiterString());
        return new MatchedNames(
                mayEndEarly ? Optional.of(prefix.substring(0, prefix.length() - 1)) : Optional.empty(),
                Optional.of(new NamePrefix(prefix)));
    }

    /** Returns what a pattern that begins with a wildcard, and so belongs to the default tenant, matches in another. */
    public static Optional<MatchedNames> ofLeadingWildcard(
            TenantName tenant, String address, WildcardConfiguration wildcards) {
        if (tenant.isDefault() || !wildcards.isWild(address)) {
            return Optional.empty();
        }
        if (address.charAt(0) == wildcards.getAnyWords()) {
            return Optional.of(ALL);
        }
        var firstWord = wildcards.getSingleWordString() + wildcards.getDelimiter();
        return address.startsWith(firstWord)
                ? Optional.of(of(tenant, tenant.addressOf(address.substring(firstWord.length())), wildcards))
                : Optional.empty();
    }

    /** Returns the shards that have any of these names, in ascending order. */
    List<Integer> shardsIn(Tenant tenant) {
        return tenant.shards().stream()
                .filter(shard ->
                        tenant.ranges().of(shard, tenant.shard()).stream().anyMatch(this::overlaps))
                .toList();
    }

    /** Returns whether some of these names are in the range and some are not. */
    public boolean isCutBy(NameRange range) {
        var isWithin =
                name.stream().allMatch(range::contains) && prefix.stream().allMatch(names -> names.isWithin(range));
        return overlaps(range) && !isWithin;
    }

    public boolean overlaps(NameRange range) {
        return name.filter(range::contains).isPresent()
                || prefix.filter(names -> names.overlaps(range)).isPresent();
    }
}
