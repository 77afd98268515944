/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.split;

import io.quorummq.core.artemis.configuration.DataShardSettings;
import io.quorummq.core.artemis.extension.InternalBranch;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.security.xa.XaOwnerRegistry;
import io.quorummq.core.artemis.storage.commit.DeferredResponses;
import io.quorummq.core.artemis.tenant.MatchedNames;
import io.quorummq.core.artemis.tenant.OperatorReach;
import io.quorummq.core.artemis.tenant.ShardBoundary;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.TenantName;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Divert;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBasePlugin;
import org.apache.activemq.artemis.core.transaction.impl.XidImpl;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the reasons why a tenant, or a range of its names, cannot be separated from the rest of an engine. */
public final class SplitCheck implements SendStep.Provider {
    private static final Logger LOG = LoggerFactory.getLogger(SplitCheck.class);

    private final ActiveMQServer server;
    private final TenantResolver tenants;
    private final PreparedBranchTenants branches;
    private final OperatorReach operators;

    public SplitCheck(
            ActiveMQServer server,
            TenantResolver tenants,
            XaOwnerRegistry owners,
            Credentials credentials,
            InstantSource clock,
            DeferredResponses responses) {
        this.server = server;
        this.tenants = tenants;
        this.branches = new PreparedBranchTenants(server, tenants, owners, credentials, clock, responses);
        this.operators = new OperatorReach(
                new ShardBoundary(tenants, server.getConfiguration()),
                credentials,
                login -> CredentialSecurityManager.of(server).isOperator(login));
    }

    @Override
    public List<ActiveMQServerBasePlugin> plugins() {
        return List.of(branches);
    }

    @Override
    public SendStep sendStep() {
        return branches;
    }

    /** Warns about a feature that would have prevented the default tenant's split, but was configured after it. */
    @Override
    public void start() {
        if (tenants.isForeign(TenantName.DEFAULT) || tenants.hasRanges(TenantName.DEFAULT)) {
            DataShardSettings.featureOfShardZero(server.getConfiguration())
                    .ifPresent(feature -> LOG.warn(
                            "broker.xml configures {}, which exists only on shard 0. It does not reach the default"
                                    + " tenant's addresses on other shards",
                            feature));
        }
    }

    /**
     * Describes a divert, dead-letter address or expiry address that leads into or out of the tenant, and would lose
     * its messages after a split. The engine must be running.
     */
    public Optional<String> crossingRoute(TenantName tenant) {
        return server.getPostOffice()
                .getAllBindings()
                .filter(binding -> !InternalQueues.DELAY.include(binding.getAddress()))
                .flatMap(binding -> targetsOf(binding)
                        .filter(target -> owns(tenant, target)
                                != owns(tenant, binding.getAddress().toString()))
                        .map(target -> describe(binding, target)))
                .findAny();
    }

    /**
     * Describes a route from the range into another tenant, or a durable wildcard subscription that matches names on
     * both sides. Routes inside the tenant may cross, because outboxes serve them. The engine must be running.
     */
    public Optional<String> crossingRoute(TenantName tenant, NameRange range) {
        var moving = new SplitSide(tenant, Optional.of(range), true);
        return server.getPostOffice()
                .getAllBindings()
                .filter(binding -> owns(tenant, binding.getAddress().toString()))
                .flatMap(binding -> Stream.concat(
                        spanningWildcard(binding, tenant, range).stream(),
                        moving.keeps(tenant, binding.getAddress().toString())
                                ? targetsOf(binding)
                                        .filter(target ->
                                                !owns(tenant, target) || QueueAddress.isHistory(server, target))
                                        .map(target -> describe(binding, target))
                                : Stream.empty()))
                .findAny()
                .or(() -> leadingWildcard(tenant, names -> names.overlaps(range)));
    }

    /**
     * Describes a subscription or divert in the range whose copies wait in an outbox. The outbox stays on this shard, so
     * the copies of the new shard would overtake them. The engine must be running.
     *
     * @param waiting the addresses of the outboxes that have messages
     */
    public Optional<String> waitingCopies(TenantName tenant, NameRange range, Set<String> waiting) {
        var moving = new SplitSide(tenant, Optional.of(range), true);
        return server.getPostOffice()
                .getAllBindings()
                .filter(binding -> binding.getBindable() instanceof Divert
                        && owns(tenant, binding.getAddress().toString())
                        && moving.keeps(tenant, binding.getAddress().toString()))
                .flatMap(binding -> targetsOf(binding)
                        .filter(target -> waiting.contains(CompositeAddress.extractAddressName(target)))
                        .map(target -> "messages from " + binding.getAddress() + " wait in the outbox for " + target
                                + ", and later ones would overtake them; see 'quorummq shard outboxes', and split when"
                                + " they have been forwarded"))
                .findAny();
    }

    /** Describes an operator's durable subscription or divert to a pattern such as {@code #} that reaches into the tenant. */
    public Optional<String> leadingWildcard(TenantName tenant) {
        return leadingWildcard(tenant, names -> true);
    }

    /** Such a binding belongs to the default tenant, so it never moves along with the names that it matches. */
    private Optional<String> leadingWildcard(TenantName tenant, Predicate<MatchedNames> isAffected) {
        var wildcards = server.getConfiguration().getWildcardConfiguration();
        return server.getPostOffice()
                .getAllBindings()
                .filter(binding -> isLasting(binding)
                        && MatchedNames.ofLeadingWildcard(
                                        tenant, binding.getAddress().toString(), wildcards)
                                .filter(isAffected)
                                .isPresent())
                .findAny()
                .map(binding -> "subscription or divert " + binding.getUniqueName() + " on " + binding.getAddress()
                        + " would miss the messages of the other shard; delete it first");
    }

    private static boolean isLasting(Binding binding) {
        return !(binding.getBindable() instanceof Queue queue) || queue.isDurable();
    }

    private Optional<String> spanningWildcard(Binding binding, TenantName tenant, NameRange range) {
        var wildcards = server.getConfiguration().getWildcardConfiguration();
        var address = binding.getAddress().toString();
        return isLasting(binding) && MatchedNames.of(tenant, address, wildcards).isCutBy(range)
                ? Optional.of("subscription " + binding.getUniqueName() + " to " + address
                        + " would miss the messages of the other shard; delete it, or choose a range that has all or"
                        + " none of the names that it matches")
                : Optional.empty();
    }

    private Stream<String> targetsOf(Binding binding) {
        if (binding.getBindable() instanceof Divert divert) {
            return Arrays.stream(divert.getForwardAddress().toString().split(",", -1))
                    .map(String::strip);
        }
        var settings = server.getAddressSettingsRepository()
                .getMatch(binding.getAddress().toString());
        return Stream.of(settings.getDeadLetterAddress(), settings.getExpiryAddress())
                .filter(Objects::nonNull)
                .map(SimpleString::toString)
                .filter(address -> !address.isEmpty());
    }

    private boolean owns(TenantName tenant, String address) {
        return tenants.of(address).equals(tenant);
    }

    private String describe(Binding binding, String target) {
        if (QueueAddress.isHistory(server, target)) {
            return binding.getAddress()
                    + " has a history for retroactive-message-count, which cannot move to another shard";
        }
        var route = binding.getBindable() instanceof Divert
                ? "divert " + binding.getUniqueName()
                : "the dead-letter or expiry address in the address settings";
        return route + " leads from " + binding.getAddress() + " to " + target
                + ", which would be on different shards; keep it within one tenant";
    }

    /** Describes why the tenant cannot move at this moment. The answer is final once the engine has stopped. */
    public Optional<String> obstacle(TenantName tenant) {
        if (tenants.hasRanges(tenant)) {
            return Optional.of("tenant " + tenant + " is on several shards and cannot move as a whole; choose a range"
                    + " of its names with --prefix, or with --from and --to");
        }
        return tenantObstacle(tenant)
                .or(() -> branches.spanning(tenant)
                        .map(xid -> describeBranch(xid, "both tenant " + tenant + " and another tenant")));
    }

    /** Works like {@link #obstacle(TenantName)} for a range of the tenant's names. */
    public Optional<String> obstacle(TenantName tenant, NameRange range) {
        return needsSpreading(tenant)
                ? Optional.of("tenant " + tenant + " does not allow splits of its names; run 'quorummq tenant set "
                        + tenant + " spread=1' first")
                : obstacleOnceSpread(tenant, range);
    }

    /** Works like {@link #obstacle(TenantName, NameRange)}, but assumes that the tenant is spread. */
    public Optional<String> obstacleOnceSpread(TenantName tenant, NameRange range) {
        return tenantObstacle(tenant)
                .or(() -> rangeObstacle(tenant, range))
                .or(() ->
                        branches.involving(tenant).map(xid -> describeBranch(xid, "names on both sides of the split")));
    }

    /** Returns what the operators of this shard would lose in a split. It also works after the engine has stopped. */
    public OperatorReach operators() {
        return operators;
    }

    /** Returns whether the first obstacle to moving a range is that the tenant is not spread. */
    public boolean needsSpreading(TenantName tenant) {
        return tenantObstacle(tenant).isEmpty() && !tenants.isSpread(tenant);
    }

    private Optional<String> rangeObstacle(TenantName tenant, NameRange range) {
        var own = tenants.ownRanges(tenant);
        if (own.stream().noneMatch(part -> part.encloses(range))) {
            return Optional.of("the " + range + " of tenant " + tenant + " are on several shards; allowed: a range"
                    + " within one of those that shard " + tenants.shard() + " has: " + own);
        }
        return own.equals(List.of(range))
                ? Optional.of("the range has all names of tenant " + tenant + " that are on shard " + tenants.shard()
                        + "; allowed: a range that leaves some of them there")
                : Optional.empty();
    }

    private Optional<String> tenantObstacle(TenantName tenant) {
        if (!owns(tenant, tenant.addressOf("")) || tenants.isForeign(tenant)) {
            return Optional.of("tenant " + tenant + " does not exist on shard " + tenants.shard());
        }
        var feature = DataShardSettings.featureOfShardZero(server.getConfiguration());
        if (tenant.isDefault() && feature.isPresent()) {
            return Optional.of("broker.xml configures " + feature.get()
                    + ", which exists only on shard 0 and would no longer reach the default tenant; remove it first");
        }
        return Optional.empty();
    }

    private static String describeBranch(Xid xid, String involved) {
        var internal = InternalBranch.of(xid);
        if (internal.isPresent()) {
            return "branch " + internal.get() + " of a transaction of shard "
                    + internal.get().coordinator()
                    + " is in doubt; split when 'quorummq cluster status' no longer lists it";
        }
        return "the prepared XA transaction " + XidImpl.toBase64String(xid) + " may involve " + involved
                + "; commit it or roll it back first";
    }

    /**
     * Describes a prepared transaction that a login would leave behind on this shard. If there is none, the login cannot
     * prepare one during the next seconds.
     */
    public Optional<String> beginDeparture(String login) {
        return branches.beginDeparture(login).map(xid -> describeBranch(xid, "this login"));
    }

    /** Lets the tenant's prepared transactions end and rejects new ones, because the engine is about to stop for a split. */
    public void drainTransactions(TenantName tenant) {
        branches.drain(tenant);
    }

    /** Returns the journal ids of the tenant's prepared transactions. The answer is final once the engine has stopped. */
    public Set<Long> preparedTransactions(TenantName tenant) {
        return branches.of(tenant);
    }
}
