/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.CoreAddressConfiguration;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.core.settings.impl.DiskFullMessagePolicy;

/**
 * The address settings and queues that keep messages from being dropped. Each applies unless a setting says otherwise, so
 * no configuration can lose one by omission.
 */
public final class BuiltInRouting {
    public static final SimpleString DEAD_LETTER_QUEUE = SimpleString.of("DLQ");
    public static final SimpleString EXPIRY_QUEUE = SimpleString.of("ExpiryQueue");

    private BuiltInRouting() {}

    /** Completes the settings for all addresses, and declares the built-in queues that any setting names. */
    public static void addTo(Configuration artemis) {
        var settings = artemis.getAddressSettings();
        complete(settings.computeIfAbsent(
                artemis.getWildcardConfiguration().getAnyWordsString(), match -> new AddressSettings()));
        if (settings.values().stream()
                .anyMatch(any -> DEAD_LETTER_QUEUE.equals(any.getDeadLetterAddress())
                        && !any.isAutoCreateDeadLetterResources())) {
            declare(artemis, DEAD_LETTER_QUEUE);
        }
        if (settings.values().stream()
                .anyMatch(any -> EXPIRY_QUEUE.equals(any.getExpiryAddress()) && !any.isAutoCreateExpiryResources())) {
            declare(artemis, EXPIRY_QUEUE);
        }
    }

    /** Completes the merged settings of one address, if the configured settings for all addresses were not among them. */
    public static void completeMatch(AddressSettings merged) {
        // Only the configuration sets a size for all addresses, so this saves two merges for each new name.
        if (merged.getInitialQueueBufferSize() == null
                || merged.getDeadLetterAddress() == null
                || merged.getExpiryAddress() == null) {
            complete(merged);
        }
    }

    /** Fills in the settings that are missing. An empty dead-letter or expiry address is not missing, but means none. */
    private static void complete(AddressSettings settings) {
        settings.merge(new AddressSettings()
                .setDefaultAddressRoutingType(RoutingType.ANYCAST)
                .setAutoDeleteAddresses(false)
                .setAutoDeleteQueues(false)
                .setDeadLetterAddress(DEAD_LETTER_QUEUE)
                .setExpiryAddress(EXPIRY_QUEUE)
                .setDiskFullMessagePolicy(DiskFullMessagePolicy.FAIL));
        // A queue must be of a type that its address supports.
        settings.merge(new AddressSettings().setDefaultQueueRoutingType(settings.getDefaultAddressRoutingType()));
    }

    private static void declare(Configuration artemis, SimpleString name) {
        var addresses = artemis.getAddressConfigurations();
        var isDeclared = addresses.stream().anyMatch(address -> name.toString().equals(address.getName()))
                || Stream.concat(
                                artemis.getQueueConfigs().stream(),
                                addresses.stream().flatMap(address -> address.getQueueConfigs().stream()))
                        .anyMatch(queue -> name.equals(queue.getName()) || name.equals(queue.getAddress()));
        if (!isDeclared) {
            artemis.addAddressConfiguration(new CoreAddressConfiguration()
                    .setName(name.toString())
                    .addRoutingType(RoutingType.ANYCAST)
                    .addQueueConfiguration(QueueAddress.queue(name).setPurgeOnNoConsumers(false)));
        }
    }
}
