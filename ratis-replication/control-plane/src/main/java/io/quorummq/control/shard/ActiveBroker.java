/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.QueuePlugin;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.EngineSettings;
import io.quorummq.core.artemis.engine.EmbeddedArtemis;
import io.quorummq.core.artemis.feature.outbox.OutboxEngine;
import io.quorummq.core.artemis.feature.remote.RemoteEngine;
import io.quorummq.core.artemis.gateway.Gateway;
import io.quorummq.core.artemis.reload.ConfigurationReloader;
import io.quorummq.core.artemis.split.LoadSampler;
import io.quorummq.core.artemis.split.SplitCheck;
import io.quorummq.core.artemis.storage.Storage;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.memory.MemoryAlarm;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.plugin.LoadedPlugin;
import io.quorummq.core.push.PushListener;
import io.quorummq.core.queue.Broker;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.tenant.Tenants;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The broker of one leadership term: the engine running on the stored files, with its queues, leases, timers and
 * acceptors. Callers must not cache it; they obtain an {@code Optional} of it for each use.
 */
public final class ActiveBroker implements ShardEngine {
    private static final Duration ABANDON_MAX = Duration.ofSeconds(10);

    private final EmbeddedArtemis engine;
    private @Nullable PushListener pusher;
    private @Nullable Gateway gateway;
    private int shard;
    private volatile Runnable afterClose = () -> {};

    /** Creates the broker without starting it. */
    public ActiveBroker(
            BrokerConfiguration configuration,
            MemoryBudget budget,
            MemoryAlarm alarm,
            Storage storage,
            Credentials credentials,
            InstantSource clock,
            SecureRandom random,
            FeatureLevel level) {
        engine = new EmbeddedArtemis(
                configuration,
                EngineSettings.of(configuration.pluginSettings(new QueuePlugin()), budget),
                alarm,
                storage,
                credentials,
                clock,
                random,
                level);
    }

    /**
     * Sets the listener that delivers pending messages to HTTP endpoints. Must be called before the broker is started.
     */
    public void pushTo(PushListener listener) {
        pusher = listener;
    }

    /** Works like {@link EmbeddedArtemis#use}. */
    public void use(List<LoadedPlugin> plugins) {
        engine.use(plugins);
    }

    /** Works like {@link EmbeddedArtemis#lastLoss}. */
    public void lastLoss(long id) {
        engine.lastLoss(id);
    }

    /** Works like {@link EmbeddedArtemis#currentTenants}. */
    public void currentTenants(Map<TenantName, Long> createdMillis) {
        engine.currentTenants(createdMillis);
    }

    /** Works like {@link EmbeddedArtemis#pauseAfterRestore}. */
    public void pauseAfterRestore() {
        engine.pauseAfterRestore();
    }

    /** Makes the broker take its connections from the gateway instead of opening ports. Must be called before the broker
     * is started.
     */
    public void serveBehind(Gateway nodeGateway, int shardNumber) {
        shard = shardNumber;
        gateway = nodeGateway;
    }

    @Override
    public void start() {
        if (gateway == null) {
            engine.start();
        } else {
            engine.start(gateway, shard);
        }
        if (pusher != null) {
            engine.pushTo(pusher);
        }
    }

    public Broker broker() {
        return engine.broker();
    }

    @Override
    public Tenants tenants() {
        return broker().tenants().orElseThrow();
    }

    public OutboxEngine outboxes() {
        return engine.outboxes();
    }

    public RemoteEngine remote() {
        return engine.remote();
    }

    public SplitCheck splitCheck() {
        return engine.splitCheck();
    }

    public LoadSampler loadSampler() {
        return engine.loadSampler();
    }

    public ConfigurationReloader reloader() {
        return engine.reloader();
    }

    /** Sets an action that runs during a graceful stop, when the last client is gone but the outboxes still work. */
    public void afterLastClient(Runnable action) {
        engine.afterLastClient(action);
    }

    /** Sets an action that runs after a graceful stop, while the leader can still write to the log. */
    public void afterClose(Runnable action) {
        afterClose = action;
    }

    public void catchUp() {
        engine.catchUp();
    }

    @Override
    public boolean isActive() {
        return engine.isActive();
    }

    @Override
    public void probe(Consumer<String> next) throws InterruptedException {
        engine.probe(next);
    }

    @Override
    public boolean hasStopped() {
        return engine.hasStopped();
    }

    /** Returns the port on which an acceptor listens. */
    public int port(String acceptor) {
        return engine.port(acceptor);
    }

    public void closeConnectionsOf(String secretId) {
        engine.closeConnectionsOf(secretId);
    }

    @Override
    public void drain(BooleanSupplier isFenced) {
        engine.drain(isFenced);
    }

    @Override
    public void close() {
        engine.close();
        afterClose.run();
    }

    @Override
    public void abandon() {
        engine.abandon(ABANDON_MAX);
    }
}
