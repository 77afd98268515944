/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import java.util.ArrayList;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.utils.CompositeAddress;
import org.jspecify.annotations.Nullable;

/** Collects the queues and addresses that the settings in effect declare or refer to. */
final class ConfiguredNames {

    private ConfiguredNames() {}

    static Set<String> of(ActiveMQServer server) {
        var configuration = server.getConfiguration();
        var names = new ArrayList<@Nullable Object>();
        for (var address : configuration.getAddressConfigurations()) {
            names.add(address.getName());
            address.getQueueConfigs().forEach(queue -> names.add(queue.getName()));
        }
        for (var queue : configuration.getQueueConfigs()) {
            names.add(queue.getName());
            names.add(queue.getAddress());
        }
        for (var divert : configuration.getDivertConfigurations()) {
            names.add(divert.getAddress());
            Stream.of(divert.getForwardingAddress().split(",", -1)).forEach(target -> names.add(target.strip()));
        }
        configuration.getBridgeConfigurations().forEach(bridge -> names.add(bridge.getQueueName()));
        for (var settings : server.getAddressSettingsRepository().values()) {
            names.add(settings.getDeadLetterAddress());
            names.add(settings.getExpiryAddress());
        }
        return names.stream()
                .filter(Objects::nonNull)
                .map(String::valueOf)
                .flatMap(name ->
                        Stream.of(CompositeAddress.extractAddressName(name), CompositeAddress.extractQueueName(name)))
                .collect(Collectors.toSet());
    }
}
