/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.tenant.NameRanges;
import io.quorummq.core.tenant.TenantName;
import java.util.ArrayList;
import java.util.List;

/**
 * The ranges by which a shard has chosen where to look for a name. Only the two shards of a split know of it at once. The source
 * shard therefore does not tell a shard with outdated ranges that something is missing, and that shard asks again.
 *
 * @param values the name of each tenant, followed by its ranges
 */
record KnownRanges(List<String> values) {
    /** Returns the ranges of the tenants that the client can see, or none if other shards cannot check them yet. */
    static KnownRanges of(RemoteClient client) {
        var values = new ArrayList<String>();
        if (client.context().engine().level().allows(FeatureLevel.KNOWN_RANGES)) {
            for (var tenant : client.visibleTenants()) {
                values.add(tenant.name().value());
                values.add(tenant.ranges().text());
            }
        }
        return new KnownRanges(values);
    }

    /** Returns the ranges that follow the name in a request. */
    static KnownRanges in(List<String> arguments) {
        return new KnownRanges(arguments.subList(1, arguments.size()));
    }

    /** Returns the arguments of a request for a name. */
    String[] after(CharSequence name) {
        var arguments = new ArrayList<>(values);
        arguments.add(0, name.toString());
        return arguments.toArray(String[]::new);
    }

    /** Fails if the ranges assign names to this shard that it has passed on. */
    void requireCurrent(TenantResolver owners) throws ShardUnavailableException {
        var shard = owners.shard();
        for (var i = 0; i < values.size(); i += 2) {
            var known = NameRanges.parse(values.get(i + 1));
            var own = owners.withRanges(new TenantName(values.get(i))).orElse(null);
            if (own != null && !known.merge(own.ranges()).of(shard, own.shard()).equals(known.of(shard, own.shard()))) {
                throw new ShardUnavailableException(
                        "some names of tenant " + own.name() + " are no longer on shard " + shard);
            }
        }
    }
}
