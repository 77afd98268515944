/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.BrokerConfiguration;
import io.quorummq.core.artemis.EmbeddedArtemis;
import io.quorummq.core.artemis.EngineSettings;
import io.quorummq.core.artemis.QueuePlugin;
import io.quorummq.core.artemis.storage.Storage;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.memory.MemoryAlarm;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.push.PushListener;
import io.quorummq.core.queue.Broker;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * All that lives for one leadership: the engine on the stored files, its queues, leases, timers and acceptors. Whoever
 * needs it holds an {@code Optional} of it and asks again each time.
 */
final class ActiveBroker implements AutoCloseable {
    private static final Duration ABANDON_MAX = Duration.ofSeconds(10);

    private final EmbeddedArtemis engine;
    private @Nullable PushListener pusher;

    /** Not yet started. */
    ActiveBroker(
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

    /** Has this post what waits for HTTP endpoints; to be set before the start. */
    void pushTo(PushListener listener) {
        pusher = listener;
    }

    /** Returns when JMS and AMQP clients can connect. */
    void start() {
        engine.start();
        if (pusher != null) {
            engine.pushTo(pusher);
        }
    }

    Broker broker() {
        return engine.broker();
    }

    void catchUp() {
        engine.catchUp();
    }

    boolean isActive() {
        return engine.isActive();
    }

    /** Where an acceptor listens. */
    int port(String acceptor) {
        return engine.port(acceptor);
    }

    void closeConnectionsOf(String secretId) {
        engine.closeConnectionsOf(secretId);
    }

    /** Finishes what is under way and writes it, then stops. */
    @Override
    public void close() {
        engine.close();
    }

    /** Ends all connections at once and stops without writing: this node leads no more. */
    void abandon() {
        engine.abandon(ABANDON_MAX);
    }
}
