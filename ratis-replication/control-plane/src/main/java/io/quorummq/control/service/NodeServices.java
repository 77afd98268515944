/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.service;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorummq.control.shard.CommandHandler;
import io.quorummq.control.shard.Shards;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The services of a node. They start in the order of their list, and close in the reverse order. */
public final class NodeServices implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeServices.class);

    private final List<NodeService> services;
    private final Map<String, CommandHandler<?, ?>> handlers = new HashMap<>();

    /** Collects the commands of the services, attaches them to the shards, and registers their metrics. */
    public NodeServices(List<NodeService> services, Shards shards, MeterRegistry registry) {
        this.services = List.copyOf(services);
        for (var service : services) {
            service.commands().forEach(this::add);
            shards.forEachCurrentAndFuture(service::attach);
            service.bindTo(registry);
        }
        var names = new HashSet<String>();
        for (var task : periodicTasks()) {
            if (!names.add(task.name())) {
                throw new IllegalStateException("two periodic tasks have the name '" + task.name() + "'");
            }
        }
    }

    private void add(CommandHandler<?, ?> handler) {
        if (handlers.putIfAbsent(handler.type().name(), handler) != null) {
            throw new IllegalStateException("command " + handler.type().name() + " has two handlers");
        }
    }

    public Optional<CommandHandler<?, ?>> handlerOf(String command) {
        return Optional.ofNullable(handlers.get(command));
    }

    public List<PeriodicTask> periodicTasks() {
        return services.stream()
                .flatMap(service -> service.periodicTasks().stream())
                .toList();
    }

    public List<String> warnings() {
        return services.stream().flatMap(service -> service.warnings().stream()).toList();
    }

    public void beforeScrape() {
        services.forEach(NodeService::beforeScrape);
    }

    /** Starts the services until one fails. The caller must then close them. */
    public void start() throws IOException, InterruptedException {
        for (var service : services) {
            service.start();
        }
    }

    /** Closes every service, even if another one fails to close. */
    @Override
    public void close() {
        for (var index = services.size() - 1; index >= 0; index--) {
            var service = services.get(index);
            try {
                service.close();
            } catch (RuntimeException e) {
                LOG.error(
                        "Failed to close {} cleanly; the node's shutdown continues",
                        service.getClass().getName(),
                        e);
            }
        }
    }
}
