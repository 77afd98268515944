/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.KeyValueRecords;
import io.quorummq.core.artemis.extension.KeyValueRecords.Label;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.tenant.ConsumerLogins;
import io.quorummq.core.tenant.ConsumerLogins.Group;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureExecutor;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;
import org.jspecify.annotations.Nullable;

/**
 * Records which logins consume addresses that a split could put out of their reach. Once clients can use the
 * other shards of a tenant, those are only the addresses of other tenants. A pair is stored in the background when it is
 * first seen, and again at most once a day while it is in use. A split leaves the records on both shards, and each deletes
 * those of the other's names.
 */
public final class ConsumerTracker implements EnginePart, ActiveMQServerConsumerPlugin, ConsumerLogins {
    private static final String KIND = "quorummq.consumer-login";

    /** The number of pairs beyond which a login with a new name counts as consuming all names of that tenant. */
    private static final int PAIRS_MAX = 20_000;

    private static final int ADDRESS_CHARACTERS_MAX = 1024;
    private static final Duration REFRESH_PERIOD = Duration.ofDays(1);
    private static final Duration UNUSED_MAX = Duration.ofDays(30);
    private static final Duration SWEEP_PERIOD = Duration.ofMinutes(10);

    private final ActiveMQServer server;
    private final TenantEngine tenants;
    private final TenantResolver owners;
    private final ShardBoundary boundary;
    private final Credentials credentials;
    private final Supplier<Set<String>> sessionOwners;
    private final InstantSource clock;
    private final FeatureLevel level;
    private final BooleanSupplier reachesOtherShards;
    private final KeyValueRecords records;

    /** The time of each pair's last use, to within {@link #REFRESH_PERIOD}. */
    private final Map<Pair, Long> usedMillis = new ConcurrentHashMap<>();

    /** The pairs whose address did not exist at the last sweep. */
    private Set<Pair> missing = Set.of();

    private volatile @Nullable FutureExecutor writer;

    public ConsumerTracker(
            ActiveMQServer server,
            TenantEngine tenants,
            UnreadableItems unreadable,
            Credentials credentials,
            Supplier<Set<String>> sessionOwners,
            InstantSource clock,
            FeatureLevel level,
            BooleanSupplier reachesOtherShards) {
        this.reachesOtherShards = reachesOtherShards;
        this.server = server;
        this.sessionOwners = sessionOwners;
        this.tenants = tenants;
        this.owners = tenants.owners();
        this.boundary = new ShardBoundary(owners, server.getConfiguration());
        this.credentials = credentials;
        this.clock = clock;
        this.level = level;
        this.records = new KeyValueRecords(KIND, server::getStorageManager, unreadable);
    }

    @Override
    public void load() {
        records.forEach((key, value) -> usedMillis.put(Pair.parse(key), Long.parseLong(value)), (key, value) -> {
            if (key.contains(" ")) {
                // The pair still counts, and its next use replaces the record.
                usedMillis.put(Pair.parse(key), clock.millis() - REFRESH_PERIOD.toMillis());
            }
            return new Label(key.substring(key.indexOf(' ') + 1), "consumer-login");
        });
        writer = new FutureExecutor(server.getExecutorFactory().getExecutor());
    }

    @Override
    public void start() {
        BackgroundTasks.every(server.getScheduledPool(), SWEEP_PERIOD, this::sweep);
    }

    @Override
    public void afterCreateConsumer(ServerConsumer consumer) {
        var session = server.getSessionByID(consumer.getSessionID());
        if (session != null) {
            record(session, consumer);
        }
    }

    /** Records a consumer that was created before its tenant was spread. */
    @Override
    public void beforeCloseConsumer(ServerConsumer consumer, boolean failed) {
        afterCreateConsumer(consumer);
    }

    private void recordOpenConsumers() {
        for (var session : server.getSessions()) {
            session.getServerConsumers().forEach(consumer -> record(session, consumer));
        }
    }

    private void record(ServerSession session, ServerConsumer consumer) {
        var login = session.getUsername();
        if (login == null) {
            return;
        }
        var pair = new Pair(login, consumer.getQueueAddress().toString());
        if (!isRelevant(pair) || (reachesOtherShards.getAsBoolean() && !crossesTenants(pair))) {
            return;
        }
        var fits = usedMillis.containsKey(pair)
                || (usedMillis.size() < PAIRS_MAX && pair.address().length() <= ADDRESS_CHARACTERS_MAX);
        touch(fits ? pair : new Pair(login, tenantOf(pair).addressOf("")));
    }

    /** Returns whether the login moves with another tenant than that of the address. */
    private boolean crossesTenants(Pair pair) {
        return credentials
                .find(pair.login())
                .filter(login -> !ShardBoundary.anchorOf(login).equals(tenantOf(pair)))
                .isPresent();
    }

    /** Returns whether a split of this shard could separate the login from the address. */
    private boolean isRelevant(Pair pair) {
        var tenant = tenantOf(pair);
        var isSplittable = credentials
                .find(pair.login())
                .filter(login -> !ShardBoundary.anchorOf(login).equals(tenant)
                        || tenants.find(tenant).filter(Tenant::isSpread).isPresent())
                .isPresent();
        return isSplittable
                && !owners.isForeign(tenant)
                && !TenantResolver.isGeneratedName(pair.address())
                && !TenantResolver.isBrokerAddress(pair.address(), server.getConfiguration())
                && (isOverflow(pair) || !owners.isRemote(pair.address()));
    }

    private TenantName tenantOf(Pair pair) {
        return owners.of(pair.address());
    }

    private boolean isOverflow(Pair pair) {
        return pair.address().equals(tenantOf(pair).addressOf(""));
    }

    private void touch(Pair pair) {
        var now = clock.millis();
        var last = usedMillis.get(pair);
        if (last == null || now - last >= REFRESH_PERIOD.toMillis()) {
            usedMillis.put(pair, now);
            write(pair);
        }
    }

    /** Stores or deletes the record of a pair, according to its state when the write begins. */
    private void write(Pair pair) {
        var executor = writer;
        if (executor == null || !level.allows(FeatureLevel.SPREAD)) {
            return;
        }
        var written = executor.call(() -> {
            var millis = usedMillis.get(pair);
            if (writer == null) {
                return false;
            } else if (millis == null) {
                records.delete(pair.key());
            } else {
                records.store(pair.key(), millis.toString());
            }
            return true;
        });
        BackgroundTasks.logFailure(written, "recording a consumer of login " + pair.login());
    }

    /**
     * Forgets the pairs that no longer matter. An address must be missing at two sweeps in a row, because that of a
     * subscriber is deleted and created again when it reconnects.
     */
    public void sweep() {
        recordOpenConsumers();
        forgetObsoletePairs();
    }

    private synchronized void forgetObsoletePairs() {
        var now = clock.millis();
        var stillMissing = new HashSet<Pair>();
        usedMillis.forEach((pair, millis) -> {
            var isMissing = !isOverflow(pair) && server.getAddressInfo(SimpleString.of(pair.address())) == null;
            if (!isRelevant(pair) || now - millis > UNUSED_MAX.toMillis() || (isMissing && missing.contains(pair))) {
                usedMillis.remove(pair);
                write(pair);
            } else if (isMissing) {
                stillMissing.add(pair);
            }
        });
        missing = stillMissing;
    }

    @Override
    public List<Group> groups(TenantName tenant) {
        return consumers().stream()
                .map(consumer -> groupOf(consumer, tenant))
                .flatMap(Optional::stream)
                .toList();
    }

    private Optional<Group> groupOf(LoginPairs consumer, TenantName tenant) {
        var wildcards = server.getConfiguration().getWildcardConfiguration();
        var ofTenant = consumer.pairs().stream()
                .filter(pair -> tenantOf(pair).equals(tenant))
                .toList();
        var matched = ofTenant.stream()
                .filter(pair -> !reachesOtherShards.getAsBoolean())
                .map(pair -> isOverflow(pair) ? MatchedNames.ALL : MatchedNames.of(tenant, pair.address(), wildcards))
                .toList();
        var near = nearOf(consumer.login(), tenant);
        if (matched.isEmpty() && near.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Group(
                consumer.login().secretId(),
                near,
                matched.stream().flatMap(names -> names.name().stream()).collect(Collectors.toSet()),
                matched.stream().flatMap(names -> names.prefix().stream()).collect(Collectors.toSet()),
                consumer.hasSessions() || ofTenant.size() < consumer.pairs().size()));
    }

    /** Returns the name of the tenant with which a login moves. */
    public static Optional<String> nearOf(Credential login, TenantName tenant) {
        return Optional.ofNullable(login.target())
                .filter(target -> target.tenant().equals(tenant))
                .map(target -> NameRange.keyOf(target.name()));
    }

    @Override
    public Set<String> sessionOwners() {
        return sessionOwners.get();
    }

    @Override
    public List<String> separatedFromSessionsBy(TenantName tenant) {
        return consumers().stream()
                .filter(consumer -> losesSessions(consumer, tenant))
                .map(consumer -> consumer.login().secretId())
                .toList();
    }

    private static boolean losesSessions(LoginPairs consumer, TenantName moving) {
        return consumer.hasSessions()
                && moving.isDefault()
                        != ShardBoundary.anchorOf(consumer.login()).equals(moving);
    }

    /** Returns the relevant pairs of each login that this shard serves, ordered by login. */
    private List<LoginPairs> consumers() {
        recordOpenConsumers();
        var consumers = new ArrayList<LoginPairs>();
        var withSessions = sessionOwners();
        var byLogin = usedMillis.keySet().stream()
                .filter(this::isRelevant)
                .collect(Collectors.groupingBy(Pair::login, TreeMap::new, Collectors.toList()));
        withSessions.forEach(login -> byLogin.putIfAbsent(login, List.of()));
        byLogin.forEach((id, pairs) -> credentials
                .find(id)
                .filter(boundary::serves)
                .ifPresent(login -> consumers.add(new LoginPairs(login, pairs, withSessions.contains(id)))));
        return consumers;
    }

    @Override
    public void close() {
        writer = null;
    }

    /** A login and an address that it consumes. A tenant's prefix alone stands for all of its addresses. */
    private record Pair(String login, String address) {
        static Pair parse(String key) {
            var space = key.indexOf(' ');
            return new Pair(key.substring(0, space), key.substring(space + 1));
        }

        String key() {
            return login + ' ' + address;
        }
    }

    private record LoginPairs(Credential login, List<Pair> pairs, boolean hasSessions) {}
}
