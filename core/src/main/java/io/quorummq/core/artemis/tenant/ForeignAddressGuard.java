/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.remote.ForeignQueueNames;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ActiveMQIllegalStateException;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.BridgeConfiguration;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.DivertConfiguration;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.impl.AddressInfo;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerAddressPlugin;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an engine from creating the addresses, queues, diverts and bridges that other shards own. Their
 * declarations in {@code broker.xml} are skipped, and all other attempts are rejected.
 */
public final class ForeignAddressGuard implements EnginePart, ActiveMQServerAddressPlugin, ActiveMQServerQueuePlugin {
    private static final Logger LOG = LoggerFactory.getLogger(ForeignAddressGuard.class);

    private final ActiveMQServer server;
    private final TenantResolver owners;
    private final ForeignQueueNames foreignQueues = new ForeignQueueNames();
    private volatile boolean isLoaded;

    public ForeignAddressGuard(ActiveMQServer server, TenantResolver owners) {
        this.server = server;
        this.owners = owners;
    }

    /** Removes the declarations of other shards, which Artemis would deploy next. */
    @Override
    public void load() {
        removeForeignDeclarations(server.getConfiguration());
        isLoaded = true;
    }

    /** Removes the addresses, queues and bridges of other shards from a configuration. */
    @SuppressWarnings("deprecation") // Artemis has no other way to remove a queue that is declared without an address.
    public void removeForeignDeclarations(Configuration configuration) {
        declaredQueues(configuration)
                .filter(queue -> !queue.getName().equals(queue.getAddress())
                        && owners.isRemote(queue.getAddress().toString()))
                .forEach(queue -> foreignQueues.update(queue.getName().toString(), true));
        // The bridges come first, because they are found through the declarations of their queues.
        configuration.getBridgeConfigurations().removeIf(bridge -> isForeign(bridge, configuration));
        configuration.getAddressConfigurations().removeIf(address -> isForeign(address.getName()));
        configuration.getQueueConfigurations().removeIf(queue -> isForeign(queue.getAddress()));
    }

    /** Returns the known qualified queues of other shards, which include those whose declarations were skipped. */
    public ForeignQueueNames foreignQueues() {
        return foreignQueues;
    }

    private static Stream<QueueConfiguration> declaredQueues(Configuration configuration) {
        return Stream.concat(
                configuration.getQueueConfigs().stream(),
                configuration.getAddressConfigurations().stream()
                        .flatMap(address -> address.getQueueConfigs().stream()));
    }

    private boolean isForeign(BridgeConfiguration bridge, Configuration configuration) {
        var name = bridge.getQueueName();
        if (name == null) {
            return owners.shard() != 0; // Shard 0 reports the mistake.
        }
        return isForeign(declaredQueues(configuration)
                .filter(queue -> name.equals(queue.getName().toString()))
                .map(queue -> queue.getAddress().toString())
                .findFirst()
                .or(() -> Optional.ofNullable(server.locateQueue(name))
                        .map(queue -> queue.getAddress().toString()))
                .orElse(name));
    }

    private boolean isForeign(String address) {
        return isOfForeignTenant(address) || owners.isRemote(address);
    }

    /** A disabled tenant keeps the declarations of its existing addresses, which Artemis might otherwise delete. */
    private boolean isOfForeignTenant(String address) {
        var tenant = owners.of(address);
        return owners.isDisabled(tenant)
                ? server.getAddressInfo(SimpleString.of(address)) == null
                : owners.isForeign(tenant);
    }

    /**
     * Returns whether a divert is to be deployed on this shard. A divert to a tenant of another shard would lose its
     * messages, so it is never deployed. One to a remote name of a spread tenant sends to an outbox.
     *
     * @throws ActiveMQException if a client asks for a divert that involves another shard
     */
    public boolean admits(DivertConfiguration divert) throws ActiveMQException {
        if (divert.getAddress() == null || divert.getForwardingAddress() == null) {
            return owners.shard() == 0; // Shard 0 reports the mistake.
        }
        var foreign = foreignAddressOf(divert);
        if (foreign.isEmpty()) {
            return true;
        }
        if (server.isStarted()) {
            throw rejection("divert " + divert.getName(), foreign.get());
        }
        if (!isForeign(divert.getAddress())) {
            LOG.error(
                    "Divert {} is not deployed, because its forwarding address {} is on another shard than its address"
                            + " {}. Keep the divert within one tenant",
                    divert.getName(),
                    foreign.get(),
                    divert.getAddress());
        }
        return false;
    }

    /** Returns whether this shard has the address from which the divert takes its messages. */
    public boolean ownsAddressOf(DivertConfiguration divert) {
        return divert.getAddress() != null
                && divert.getForwardingAddress() != null
                && !isForeign(divert.getAddress().strip());
    }

    /** Returns an address of the divert that keeps it from being deployed on this shard. A history is where its address is. */
    public Optional<String> foreignAddressOf(DivertConfiguration divert) {
        return Stream.concat(
                        Stream.of(divert.getAddress().strip()).filter(this::isForeign),
                        Arrays.stream(divert.getForwardingAddress().split(",", -1))
                                .map(String::strip)
                                .filter(target -> isOfForeignTenant(target) && !QueueAddress.isHistory(server, target)))
                .findFirst();
    }

    @Override
    public void beforeAddAddress(AddressInfo address, boolean reload) throws ActiveMQException {
        if (!reload) {
            requireOwn("an address", address.getName().toString());
        }
    }

    @Override
    public void beforeCreateQueue(QueueConfiguration queue) throws ActiveMQException {
        requireOwn("queue " + queue.getName(), queue.getAddress().toString());
    }

    private void requireOwn(String created, String address) throws ActiveMQException {
        // A wildcard subscription has a queue on each shard whose names it matches.
        var isPart = owners.isRemote(address) && owners.shardsMatching(address).contains(owners.shard());
        if (isLoaded && owners.isForeign(address) && !isPart) {
            throw rejection(created, address);
        }
    }

    private ActiveMQException rejection(String created, String address) {
        return new ActiveMQIllegalStateException("Cannot create " + created + ": address " + address
                + (owners.isRemote(address)
                        ? " is on shard " + owners.shardOf(address)
                        : " belongs to a tenant on another shard"));
    }
}
