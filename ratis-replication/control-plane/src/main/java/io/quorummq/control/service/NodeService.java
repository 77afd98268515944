/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.service;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shard;
import java.io.IOException;
import java.util.List;

/**
 * A component that lives as long as its node. It declares what it contributes, and {@link NodeServices} connects that
 * to the rest of the node. Its constructor must not start anything.
 */
public interface NodeService extends AutoCloseable {
    /** Returns a service that only runs an action when the node starts. */
    static NodeService starting(Runnable start) {
        return new NodeService() {
            @Override
            public void start() {
                start.run();
            }
        };
    }

    /** Returns a service that only closes a resource. */
    static NodeService closing(Runnable close) {
        return new NodeService() {
            @Override
            public void close() {
                close.run();
            }
        };
    }

    /** Returns the commands that this service executes. It is called once. */
    default List<CommandHandler<?, ?>> commands() {
        return List.of();
    }

    /** Returns the tasks to run about once per second. It is called before each round, so the list may grow. */
    default List<PeriodicTask> periodicTasks() {
        return List.of();
    }

    /** Called once for each shard, in the order of their numbers and before the shard's replica opens. */
    default void attach(Shard shard) {}

    /** Registers the service's metrics. */
    default void bindTo(MeterRegistry registry) {}

    /** Updates the metrics that are not computed on demand. */
    default void beforeScrape() {}

    /** Returns the conditions that need an operator's attention, for the cluster status. Each names its node. */
    default List<String> warnings() {
        return List.of();
    }

    /** Starts the service, after all that are listed before it. A failure ends the start of the node. */
    default void start() throws IOException, InterruptedException {}

    /** Stops the service, before all that are listed before it. It is also called if the service never started. */
    @Override
    default void close() {}
}
