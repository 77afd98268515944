/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.LoginTarget;
import io.quorummq.core.tenant.TenantName;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.artemis.core.config.Configuration;
import org.jspecify.annotations.Nullable;

/** Decides which logins an engine serves, and which names their connections can consume, create and delete. */
public record ShardBoundary(TenantResolver owners, Configuration configuration) {
    private static final int SHOWN_CHARACTERS_MAX = 256;

    /** Returns whether this shard has the credential's target, or else is the home of its tenant. */
    public boolean serves(Credential login) {
        return serves(anchorOf(login), login.target());
    }

    /** Returns whether this shard has the target, or without one is the home of the tenant. */
    boolean serves(TenantName tenant, @Nullable LoginTarget target) {
        if (!owners.hasRanges(tenant)) {
            return !owners.isForeign(tenant);
        }
        return owners.withRanges(tenant)
                .filter(known -> (target == null ? known.shard() : known.shardOf(target.name())) == owners.shard())
                .isPresent();
    }

    /** Returns the tenant whose splits can move the login. */
    static TenantName anchorOf(Credential login) {
        var target = login.target();
        return target == null ? login.tenant() : target.tenant();
    }

    /**
     * Returns the error for an address that is remote, or that is a pattern that can match a remote name.
     *
     * @param own the tenant of the client, which determines how it must write the name
     */
    public Optional<WrongShardException> obstacleTo(String address, TenantName own) {
        var owner = owners.of(address);
        var tenant = owners.withRanges(owner);
        if (tenant.isEmpty()
                || TenantResolver.isBrokerAddress(address, configuration)
                || TenantResolver.isGeneratedName(address)) {
            return Optional.empty();
        }
        var shards = MatchedNames.of(owner, address, configuration.getWildcardConfiguration())
                .shardsIn(tenant.get());
        if (shards.equals(List.of(owners.shard()))) {
            return Optional.empty();
        }
        var name = LineSanitizer.of(own.nameOf(address), SHOWN_CHARACTERS_MAX);
        var served = ", and this login is served by shard " + owners.shard();
        return Optional.of(new WrongShardException(
                shards.size() == 1
                        ? name + " is on shard " + shards.get(0) + served + ": use a credential with --near " + name
                        : name + " matches names on the shards " + shards + served
                                + ": use a pattern that matches the names of only one shard"));
    }
}
