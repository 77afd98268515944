/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Creates benchmark producers and consumers that use the CMQ HTTP API. They share one client, which has a connection
 * for each possible concurrent request.
 */
final class CmqWorkerFactory implements BenchWorkerFactory {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int THREADS = 4;

    private final CmqClient client;
    private final RoundContext load;
    private final CmqBenchDestination outlet;

    /**
     * Creates the factory and its client.
     *
     * @param outlets creates the producers' destination for a client
     */
    CmqWorkerFactory(
            BenchTarget target,
            RoundContext load,
            Function<CmqClient, CmqBenchDestination> outlets,
            InstantSource clock,
            RandomGenerator random) {
        var settings = load.settings();
        int connections = settings.producers() * settings.outstanding() + settings.consumers();
        this.client = new CmqClient(
                URI.create(target.uri()),
                target.login().orElseThrow(),
                new CmqClientSettings(connections, connections, TIMEOUT, THREADS),
                clock,
                random);
        this.load = load;
        this.outlet = outlets.apply(client);
    }

    @Override
    public void prepare() {
        outlet.create();
    }

    @Override
    public BenchWorker producer(int index) {
        return load.settings().rate().isPresent()
                ? new CmqPacedProducer(outlet, load, index)
                : new CmqProducer(outlet, load, index);
    }

    @Override
    public BenchWorker consumer(int index) {
        return new CmqConsumer(client, load, index);
    }

    @Override
    public String describeUnconsumed() {
        return outlet.describeUnconsumed();
    }

    @Override
    public void close() {
        try (client) {
            outlet.delete();
        } catch (CompletionException e) {
            load.meter().failed(FailureFormatter.text(e));
        }
    }
}
