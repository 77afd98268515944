/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.Precondition;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.tenant.ConsumerLogins;
import io.quorummq.core.tenant.MisroutedException;
import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.SharedLimits;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.TenantOwnership;
import io.quorummq.core.tenant.Tenants;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.core.thread.FutureExecutor;
import io.quorummq.core.topic.TopicName;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;

/**
 * Creates and deletes the tenants of an engine, sets their limits and reports their usage.
 *
 * @param operators tests whether the credential with a given ID may manage the whole broker
 * @param references describes a stored reference to an address that a new tenant of this name would take over
 * @param control the executor on which queues are created and deleted sequentially
 */
public record ArtemisTenants(
        ActiveMQServer server,
        TenantEngine engine,
        Credentials credentials,
        Predicate<String> operators,
        Function<TenantName, Optional<String>> references,
        FutureExecutor control,
        InstantSource clock,
        ConsumerLogins consumerLogins)
        implements Tenants {
    private static final int TENANTS_MAX = 1000;

    /** The name prefixes that the broker and its clients use for their own purposes. */
    private static final List<String> RESERVED = List.of(
            "quorummq", "activemq", "jms", "dlq", "exp", "expiryqueue", "virtualtopic", "consumer", "nondurable");

    @Override
    public TenantName actingFor(String account, Optional<TenantName> asked) {
        var own = credentials.find(account).orElseThrow(() -> unknown(account)).tenant();
        var acting = asked.orElse(own);
        if (!acting.equals(own) && !seesAllTenants(account)) {
            throw CmqError.NO_PERMISSION.because("tenant", acting, own.value());
        }
        return engine.owners().isForeign(acting) ? acting : engine.of(acting).name();
    }

    /** Only shard 0 can tell that a credential does not exist. A data shard's node may not have received it yet. */
    private RuntimeException unknown(String account) {
        var shard = engine.owners().shard();
        return shard == 0
                ? CmqError.SECRET_ID_UNKNOWN.because("SecretId", account)
                : new MisroutedException(TenantName.DEFAULT, shard);
    }

    @Override
    public boolean isOperator(String account) {
        return operators.test(account);
    }

    @Override
    public boolean seesAllTenants(String account) {
        return isOperator(account)
                || credentials
                        .find(account)
                        .filter(Credential::seesAdministration)
                        .isPresent();
    }

    @Override
    public void admit(TenantName tenant, TrafficClass traffic) {
        // Only the owner has the current limits. Another shard sees just the requests that manage tenants.
        if (!engine.owners().isForeign(tenant)) {
            engine.of(tenant).rate().admit(traffic, Duration.ZERO);
        }
    }

    @Override
    public boolean exists(TenantName name) {
        return engine.usages().containsKey(name);
    }

    @Override
    public Tenant get(TenantName name) {
        return engine.of(name).tenant();
    }

    @Override
    public List<TenantStatistics> statistics(Predicate<TenantName> wanted) {
        return engine.usages().values().stream()
                .filter(usage -> wanted.test(usage.name()) && !engine.owners().isForeign(usage.name()))
                .sorted(Comparator.comparing(usage -> usage.name().value()))
                .map(usage -> statisticsOf(usage, engine.resourcesOf(usage.name())))
                .toList();
    }

    private TenantStatistics statisticsOf(TenantUsage usage, TenantResources holdings) {
        var used = new EnumMap<Quota, Long>(Quota.class);
        used.put(Quota.QUEUES, holdings.queues());
        used.put(Quota.TOPICS, holdings.topics());
        used.put(Quota.SUBSCRIPTIONS, holdings.subscriptions());
        used.put(Quota.CONNECTIONS, usage.connections());
        used.put(Quota.LEASED, usage.hidden().leased());
        used.put(Quota.DELAYED, usage.delayed());
        return new TenantStatistics(
                usage.tenant(), used, holdings.messages(), usage.rate().rejectedCount());
    }

    @Override
    public Tenant prepare(Tenant tenant) {
        if (engine.owners().isDisabled(tenant.name())) {
            return tenant.name().isDefault() ? tenant : tenant.createdAt(clock.millis());
        }
        requireAllowed(tenant.name());
        requireNoConflict(tenant.name());
        return tenant.createdMillis() == 0 ? tenant.createdAt(clock.millis()) : tenant;
    }

    @Override
    public CompletionStage<Void> create(Tenant tenant) {
        return control.call(() -> {
            if (engine.owners().isDisabled(tenant.name())) {
                engine.repair(prepare(tenant));
                return null;
            }
            var queues = new TenantDeadLetterQueues(server, tenant.name());
            engine.loadAllQueues();
            // Artemis creates queues under this lock, so no queue can appear between the check and the change of
            // ownership.
            synchronized (server.getPostOffice()) {
                engine.store(prepare(tenant));
                queues.configureFor(queues.match());
            }
            queues.create(engine.owners());
            return null;
        });
    }

    private void requireAllowed(TenantName name) {
        var wildcards = server.getConfiguration().getWildcardConfiguration();
        require(!exists(name), name, ErrorKind.TENANT_EXISTS, "a different name, because this tenant already exists");
        require(!RESERVED.contains(name.value()), name, "any name except " + RESERVED);
        require(engine.usages().size() <= TENANTS_MAX, name, "at most " + TENANTS_MAX + " tenants");
        require(
                wildcards.getDelimiter() == '.',
                name,
                "tenants only if the delimiter in <wildcard-addresses> is a dot");
        require(server.getConfiguration().isSecurityEnabled(), name, "tenants only if <security-enabled> is true");
    }

    /** Rejects a new tenant that would take over addresses of the default tenant, or expose its messages to it. */
    void requireNoConflict(TenantName name) {
        var wildcards = server.getConfiguration().getWildcardConfiguration();
        Stream.concat(
                        server.getPostOffice().getAddresses().stream(),
                        server.getPostOffice().getAllBindings().map(Binding::getUniqueName))
                .forEach(taken -> require(
                        !TenantName.namedBy(taken.toString()).equals(name),
                        name,
                        "a different name, because it conflicts with the existing address or queue " + taken));
        references
                .apply(name)
                .ifPresent(
                        reference -> require(false, name, "a different name, because it conflicts with " + reference));
        if (!engine.owners().isMultiTenant()) {
            server.getPostOffice()
                    .getAllBindings()
                    .forEach(binding -> require(
                            !TenantResolver.spansAllTenants(binding.getAddress().toString(), wildcards),
                            name,
                            "a first tenant only when there is no subscription to " + binding.getAddress()
                                    + ", which would receive the tenant's messages"));
        }
    }

    @Override
    public CompletionStage<Tenant> change(TenantName name, UnaryOperator<Tenant> change) {
        return control.call(() -> {
            var before = atHome(name);
            // The deletion may already have checked the revision.
            if (engine.stageOf(name).isClosed()) {
                throw CmqError.INTERNAL_ERROR
                        .explained("tenant " + name + " is being deleted, nothing was done")
                        .withKind(ErrorKind.UNAVAILABLE);
            }
            var after = change.apply(before);
            if (!after.equals(before)) {
                engine.store(after);
            }
            return after;
        });
    }

    /** Returns the record of a tenant whose home is this shard. */
    private Tenant atHome(TenantName name) {
        ownership().requireRoutedCorrectly(name);
        var tenant = get(name);
        if (tenant.shard() != engine.owners().shard()) {
            throw new MisroutedException(name, engine.owners().shard());
        }
        return tenant;
    }

    @Override
    public CompletionStage<Void> delete(TenantName name, Precondition precondition) {
        return control.call(() -> {
            requireDeletable(name);
            precondition.check(get(name).revision());
            whileEmpty(name, () -> {
                removeAddresses(name);
                engine.remove(name);
            });
            return null;
        });
    }

    @Override
    public void requireDeletable(TenantName name) {
        require(!engine.of(name).name().isDefault(), name, "any tenant except the default tenant");
        credentials.allOf(name).stream()
                .findFirst()
                .ifPresent(credential -> require(
                        false,
                        name,
                        ErrorKind.TENANT_IN_USE,
                        "a tenant without credentials; this one has credential " + credential.secretId()));
        requireEmpty(name);
    }

    /** Makes a change that needs an empty tenant. The first check keeps a busy tenant from being closed for a moment. */
    void whileEmpty(TenantName name, Change change) throws Exception {
        requireEmpty(name);
        engine.admissions().close(name);
        try {
            requireEmpty(name);
            change.run();
        } finally {
            engine.applyStage(name);
        }
    }

    void requireEmpty(TenantName name) {
        engine.requireReadable(name);
        // A send that ends after this line has been counted by its queue.
        var hasPendingSends = engine.admissions().hasPendingSends(name);
        var where =
                engine.owners().hasRanges(name) ? " on shard " + engine.owners().shard() : "";
        var left = engine.resourcesOf(name);
        // No call deletes an address that is not listed as a topic, such as that of a former wildcard subscription.
        var topics = left.topicsSubscribedOr(address -> TopicName.fromAddress(name, address)
                .filter(topic -> !TenantResolver.isReserved(server.getConfiguration(), name, topic.value()))
                .isPresent());
        require(
                left.queues() + topics + left.messages() == 0,
                name,
                ErrorKind.TENANT_IN_USE,
                "an empty tenant; this one has " + left.queues() + " queues, " + topics + " topics and "
                        + left.messages() + " messages" + where);
        require(
                !hasPendingSends,
                name,
                ErrorKind.TENANT_IN_USE,
                "an empty tenant; this one has an unfinished send or transaction" + where);
    }

    void removeAddresses(TenantName name) throws Exception {
        engine.requireReadable(name);
        var left = engine.resourcesOf(name);
        server.getAddressSettingsRepository().removeMatch(left.deadLetters().match());
        for (var address : left.addresses()) {
            server.removeAddressInfo(address, null, true);
        }
    }

    @Override
    public TenantOwnership ownership() {
        return new ArtemisTenantOwnership(this, engine, control);
    }

    @Override
    public SharedLimits sharedLimits() {
        return new ArtemisSharedLimits(engine, ownership());
    }

    private static void require(boolean holds, TenantName name, String allowed) {
        require(holds, name, ErrorKind.OTHER, allowed);
    }

    private static void require(boolean holds, TenantName name, ErrorKind kind, String allowed) {
        if (!holds) {
            throw CmqError.PARAMETERS_ERROR.because("tenant", name, allowed).withKind(kind);
        }
    }

    /** A change of a tenant's record or addresses. */
    interface Change {
        void run() throws Exception;
    }
}
