/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.KeyValueRecords;
import io.quorummq.core.artemis.extension.KeyValueRecords.Label;
import io.quorummq.core.artemis.extension.SendStep;
import io.quorummq.core.artemis.extension.UnreadableItems;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.tenant.Tenant;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureExecutor;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerConsumerPlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what a tenant's applications do that works only on one shard, so that no automatic split spreads such a tenant. An
 * observation is stored at most once a day, and counts for 30 days.
 */
public final class SpreadObstacles
        implements EnginePart, SendStep, ActiveMQServerConsumerPlugin, ActiveMQServerQueuePlugin {
    private static final String KIND = "quorummq.spread-obstacle";
    private static final Duration REFRESH_PERIOD = Duration.ofDays(1);
    private static final Duration AGE_MAX = Duration.ofDays(30);
    private static final String ADVISORIES = "ActiveMQ.Advisory.";

    private final ActiveMQServer server;
    private final TenantEngine tenants;
    private final Credentials credentials;
    private final LongSupplier messageBytesMax;
    private final InstantSource clock;
    private final FeatureLevel level;
    private final KeyValueRecords records;

    /** The time of each observation, by its key. */
    private final Map<String, Long> seenMillis = new ConcurrentHashMap<>();

    private volatile @Nullable FutureExecutor writer;

    /** The names are stored. */
    private enum Kind {
        OPERATOR("spread=0 was set for it"),
        LARGE_MESSAGE("it has had a message that is too large to pass between shards"),
        MANAGEMENT("its clients send management requests, which reach only one shard"),
        EVENTS("its clients consume notifications or advisories, which cover only one shard"),
        GENERATED_NAME(
                "it has had a durable queue with a UUID as its name, which other shards take for a temporary one");

        private final String text;

        Kind(String text) {
            this.text = text;
        }
    }

    /**
     * Creates the part.
     *
     * @param messageBytesMax returns the size of the largest message that may pass between shards
     */
    public SpreadObstacles(
            ActiveMQServer server,
            TenantEngine tenants,
            UnreadableItems unreadable,
            Credentials credentials,
            LongSupplier messageBytesMax,
            InstantSource clock,
            FeatureLevel level) {
        this.server = server;
        this.tenants = tenants;
        this.credentials = credentials;
        this.messageBytesMax = messageBytesMax;
        this.clock = clock;
        this.level = level;
        this.records = new KeyValueRecords(KIND, server::getStorageManager, unreadable);
    }

    @Override
    public void load() {
        records.forEach((key, value) -> seenMillis.put(key, Long.parseLong(value)), (key, value) -> {
            seenMillis.put(key, clock.millis() - REFRESH_PERIOD.toMillis());
            return new Label(key, "spread-obstacle");
        });
        writer = new FutureExecutor(server.getExecutorFactory().getExecutor());
    }

    @Override
    public void start() {
        BackgroundTasks.every(server.getScheduledPool(), REFRESH_PERIOD, this::sweep);
    }

    @Override
    public void beforeSend(ServerSession session, @Nullable Transaction tx, Message message, SimpleString address)
            throws ActiveMQException {
        if (message.isLargeMessage() && message.getWholeMessageSize() > messageBytesMax.getAsLong()) {
            note(tenants.owners().of(address.toString()), Kind.LARGE_MESSAGE);
        } else if (address.equals(server.getConfiguration().getManagementAddress())) {
            note(tenantOf(session), Kind.MANAGEMENT);
        }
    }

    @Override
    public void afterCreateConsumer(ServerConsumer consumer) {
        var address = consumer.getQueueAddress();
        var isOfEvents = address.equals(server.getConfiguration().getManagementNotificationAddress())
                || (address.toString().startsWith(ADVISORIES)
                        && !address.toString().startsWith(ADVISORIES + "Temp"));
        var session = isOfEvents ? server.getSessionByID(consumer.getSessionID()) : null;
        if (session != null) {
            note(tenantOf(session), Kind.EVENTS);
        }
    }

    @Override
    public void afterCreateQueue(Queue queue) {
        if (queue.isDurable()
                && !queue.isTemporary()
                && TenantResolver.isGeneratedName(queue.getAddress().toString())) {
            note(TenantName.DEFAULT, Kind.GENERATED_NAME);
        }
    }

    private TenantName tenantOf(ServerSession session) {
        return Optional.ofNullable(session.getUsername())
                .flatMap(credentials::find)
                .map(Credential::tenant)
                .orElse(TenantName.DEFAULT);
    }

    private void note(TenantName name, Kind kind) {
        var executor = writer;
        var key = tenants.find(name).filter(tenant -> tenant.ranges().isEmpty()).map(tenant -> keyOf(tenant, kind));
        if (executor == null || key.isEmpty() || !level.allows(FeatureLevel.AUTOMATIC_SPREAD)) {
            return;
        }
        var now = clock.millis();
        var last = seenMillis.get(key.get());
        if (last == null || now - last >= REFRESH_PERIOD.toMillis()) {
            seenMillis.put(key.get(), now);
            BackgroundTasks.logFailure(
                    executor.call(() -> writer != null && store(key.get(), now)),
                    "recording what keeps tenant " + name + " on one shard");
        }
    }

    private boolean store(String key, long millis) throws Exception {
        seenMillis.put(key, millis);
        records.store(key, Long.toString(millis));
        return true;
    }

    /** Records that an operator has forbidden to spread the tenant, and returns when that is durable. */
    void forbid(Tenant tenant) throws Exception {
        if (level.allows(FeatureLevel.AUTOMATIC_SPREAD)) {
            store(keyOf(tenant, Kind.OPERATOR), Long.MAX_VALUE);
        }
    }

    boolean isForbidden(Tenant tenant) {
        return !tenant.isSpread() && seenMillis.containsKey(keyOf(tenant, Kind.OPERATOR));
    }

    /** Describes why an automatic split must not spread the tenant, if there is a reason. */
    public Optional<String> of(TenantName name) {
        observeLastingUses();
        return tenants.find(name)
                .flatMap(tenant -> Arrays.stream(Kind.values())
                        .filter(kind -> isRecent(seenMillis.get(keyOf(tenant, kind))))
                        .findFirst())
                .map(kind -> kind.text);
    }

    private void observeLastingUses() {
        if (writer == null) {
            return;
        }
        server.getSessions().forEach(session -> session.getServerConsumers().forEach(this::afterCreateConsumer));
        server.getPostOffice().getAddresses().stream()
                .filter(address -> TenantResolver.isGeneratedName(address.toString()))
                .map(server::locateQueue)
                .filter(Objects::nonNull)
                .forEach(this::afterCreateQueue);
    }

    private boolean isRecent(@Nullable Long millis) {
        return millis != null && millis > clock.millis() - AGE_MAX.toMillis();
    }

    /** Forgets the old observations, and those of tenants that were deleted. */
    private void sweep() {
        var executor = writer;
        if (executor == null) {
            return;
        }
        BackgroundTasks.logFailure(
                executor.call(this::deleteObsolete), "forgetting what has kept tenants on one shard");
    }

    private boolean deleteObsolete() throws Exception {
        var current = tenants.usages().values().stream()
                .flatMap(usage -> Arrays.stream(Kind.values()).map(kind -> keyOf(usage.tenant(), kind)))
                .collect(Collectors.toSet());
        var areReadable = tenants.usages().values().stream()
                .noneMatch(usage -> usage.tenant().isUnreadable());
        for (var entry : Map.copyOf(seenMillis).entrySet()) {
            // A tenant whose record is unreadable has no creation time.
            var isDeleted = !current.contains(entry.getKey()) && areReadable;
            if (writer != null && (isDeleted || !isRecent(entry.getValue()))) {
                seenMillis.remove(entry.getKey());
                records.delete(entry.getKey());
            }
        }
        return true;
    }

    private static String keyOf(Tenant tenant, Kind kind) {
        return tenant.name() + " " + tenant.createdMillis() + " " + kind;
    }

    @Override
    public void close() {
        writer = null;
    }
}
