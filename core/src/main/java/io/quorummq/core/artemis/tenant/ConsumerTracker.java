/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.KeyValueRecords;
import io.quorummq.core.artemis.extension.KeyValueRecords.Label;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.tenant.ConsumerLogins;
import io.quorummq.core.tenant.ConsumerLogins.Group;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureExecutor;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;
import org.jspecify.annotations.Nullable;

/**
 * Records which logins consume addresses of other tenants, which a split could put out of their reach.
 * A pair is stored in the background when it is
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
    private final TenantResolver owners;
    private final ShardBoundary boundary;
    private final Credentials credentials;
    private final Supplier<Set<String>> sessionOwners;
    private final InstantSource clock;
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
            InstantSource clock) {
        this.server = server;
        this.sessionOwners = sessionOwners;
        this.owners = tenants.owners();
        this.boundary = new ShardBoundary(owners, server.getConfiguration());
        this.credentials = credentials;
        this.clock = clock;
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
        if (!isRelevant(pair)) {
            return;
        }
        var fits = usedMillis.containsKey(pair)
                || (usedMillis.size() < PAIRS_MAX && pair.address().length() <= ADDRESS_CHARACTERS_MAX);
        touch(fits ? pair : new Pair(login, tenantOf(pair).addressOf("")));
    }

    /** Returns whether a split of this shard could separate the login from the address. */
    private boolean isRelevant(Pair pair) {
        var tenant = tenantOf(pair);
        var isSplittable = credentials
                .find(pair.login())
                .filter(login -> !ShardBoundary.anchorOf(login).equals(tenant))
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
        if (executor == null) {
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
                .map(consumer -> new Group(
                        consumer.login().secretId(), nearOf(consumer.login(), tenant), Set.of(), Set.of(), true))
                .filter(group -> group.near().isPresent())
                .toList();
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

    private static boolean losesSessions(TiedLogin consumer, TenantName moving) {
        return consumer.hasSessions()
                && moving.isDefault()
                        != ShardBoundary.anchorOf(consumer.login()).equals(moving);
    }

    /** Returns the logins of this shard that have relevant pairs or persistent MQTT sessions, ordered by login. */
    private List<TiedLogin> consumers() {
        recordOpenConsumers();
        var withSessions = sessionOwners();
        return Stream.concat(
                        usedMillis.keySet().stream().filter(this::isRelevant).map(Pair::login), withSessions.stream())
                .distinct()
                .sorted()
                .flatMap(id -> credentials.find(id).stream())
                .filter(boundary::serves)
                .map(login -> new TiedLogin(login, withSessions.contains(login.secretId())))
                .toList();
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

    private record TiedLogin(Credential login, boolean hasSessions) {}
}
