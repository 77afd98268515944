/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.Permission;
import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.management.AddressConfiguration;
import io.quorummq.core.message.NameRules;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Divert;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.jspecify.annotations.Nullable;

/** Reads the address settings and diverts that the running engine applies to an address. */
record AddressConfigurationReader(ActiveMQServer server, OperatorAccess operator) {
    /** Artemis' own JSON form has other names than broker.xml, and leaves out the settings that have their defaults. */
    private static final List<Element> ELEMENTS = List.of(
            new Element("dead-letter-address", AddressSettings::getDeadLetterAddress),
            new Element("auto-create-dead-letter-resources", AddressSettings::isAutoCreateDeadLetterResources),
            new Element("dead-letter-queue-prefix", AddressSettings::getDeadLetterQueuePrefix),
            new Element("dead-letter-queue-suffix", AddressSettings::getDeadLetterQueueSuffix),
            new Element("max-delivery-attempts", AddressSettings::getMaxDeliveryAttempts),
            new Element("redelivery-delay", AddressSettings::getRedeliveryDelay),
            new Element("redelivery-delay-multiplier", AddressSettings::getRedeliveryMultiplier),
            new Element(
                    "redelivery-collision-avoidance-factor", AddressSettings::getRedeliveryCollisionAvoidanceFactor),
            new Element("max-redelivery-delay", AddressSettings::getMaxRedeliveryDelay),
            new Element("send-to-dla-on-no-route", AddressSettings::isSendToDLAOnNoRoute),
            new Element("expiry-address", AddressSettings::getExpiryAddress),
            new Element("auto-create-expiry-resources", AddressSettings::isAutoCreateExpiryResources),
            new Element("expiry-queue-prefix", AddressSettings::getExpiryQueuePrefix),
            new Element("expiry-queue-suffix", AddressSettings::getExpiryQueueSuffix),
            new Element("expiry-delay", AddressSettings::getExpiryDelay),
            new Element("min-expiry-delay", AddressSettings::getMinExpiryDelay),
            new Element("max-expiry-delay", AddressSettings::getMaxExpiryDelay),
            new Element("no-expiry", AddressSettings::isNoExpiry),
            new Element("address-full-policy", AddressSettings::getAddressFullMessagePolicy),
            new Element("disk-full-policy", AddressSettings::getDiskFullMessagePolicy),
            new Element("max-size-bytes", AddressSettings::getMaxSizeBytes),
            new Element("max-size-messages", AddressSettings::getMaxSizeMessages),
            new Element("max-size-bytes-reject-threshold", AddressSettings::getMaxSizeBytesRejectThreshold),
            new Element("page-size-bytes", AddressSettings::getPageSizeBytes),
            new Element("page-limit-bytes", AddressSettings::getPageLimitBytes),
            new Element("page-limit-messages", AddressSettings::getPageLimitMessages),
            new Element("page-full-policy", AddressSettings::getPageFullMessagePolicy),
            new Element("max-read-page-bytes", AddressSettings::getMaxReadPageBytes),
            new Element("max-read-page-messages", AddressSettings::getMaxReadPageMessages),
            new Element("prefetch-page-bytes", AddressSettings::getPrefetchPageBytes),
            new Element("prefetch-page-messages", AddressSettings::getPrefetchPageMessages),
            new Element("auto-create-addresses", AddressSettings::isAutoCreateAddresses),
            new Element("auto-create-queues", AddressSettings::isAutoCreateQueues),
            new Element("auto-delete-addresses", AddressSettings::isAutoDeleteAddresses),
            new Element("auto-delete-addresses-delay", AddressSettings::getAutoDeleteAddressesDelay),
            new Element("auto-delete-addresses-skip-usage-check", AddressSettings::isAutoDeleteAddressesSkipUsageCheck),
            new Element("auto-delete-queues", AddressSettings::isAutoDeleteQueues),
            new Element("auto-delete-created-queues", AddressSettings::isAutoDeleteCreatedQueues),
            new Element("auto-delete-queues-delay", AddressSettings::getAutoDeleteQueuesDelay),
            new Element("auto-delete-queues-message-count", AddressSettings::getAutoDeleteQueuesMessageCount),
            new Element("auto-delete-queues-skip-usage-check", AddressSettings::getAutoDeleteQueuesSkipUsageCheck),
            new Element("config-delete-addresses", AddressSettings::getConfigDeleteAddresses),
            new Element("config-delete-queues", AddressSettings::getConfigDeleteQueues),
            new Element("config-delete-diverts", AddressSettings::getConfigDeleteDiverts),
            new Element("default-address-routing-type", AddressSettings::getDefaultAddressRoutingType),
            new Element("default-queue-routing-type", AddressSettings::getDefaultQueueRoutingType),
            new Element("default-max-consumers", AddressSettings::getDefaultMaxConsumers),
            new Element("default-consumers-before-dispatch", AddressSettings::getDefaultConsumersBeforeDispatch),
            new Element("default-delay-before-dispatch", AddressSettings::getDefaultDelayBeforeDispatch),
            new Element("default-purge-on-no-consumers", AddressSettings::isDefaultPurgeOnNoConsumers),
            new Element("default-consumer-window-size", AddressSettings::getDefaultConsumerWindowSize),
            new Element("default-exclusive-queue", AddressSettings::isDefaultExclusiveQueue),
            new Element("default-last-value-queue", AddressSettings::isDefaultLastValueQueue),
            new Element("default-last-value-key", AddressSettings::getDefaultLastValueKey),
            new Element("default-non-destructive", AddressSettings::isDefaultNonDestructive),
            new Element("default-ring-size", AddressSettings::getDefaultRingSize),
            new Element("default-group-buckets", AddressSettings::getDefaultGroupBuckets),
            new Element("default-group-first-key", AddressSettings::getDefaultGroupFirstKey),
            new Element("default-group-rebalance", AddressSettings::isDefaultGroupRebalance),
            new Element(
                    "default-group-rebalance-pause-dispatch", AddressSettings::isDefaultGroupRebalancePauseDispatch),
            new Element("slow-consumer-threshold", AddressSettings::getSlowConsumerThreshold),
            new Element(
                    "slow-consumer-threshold-measurement-unit",
                    AddressSettings::getSlowConsumerThresholdMeasurementUnit),
            new Element("slow-consumer-check-period", AddressSettings::getSlowConsumerCheckPeriod),
            new Element("slow-consumer-policy", AddressSettings::getSlowConsumerPolicy),
            new Element("retroactive-message-count", AddressSettings::getRetroactiveMessageCount),
            new Element("id-cache-size", AddressSettings::getIDCacheSize),
            new Element("enable-ingress-timestamp", AddressSettings::isEnableIngressTimestamp),
            new Element("initial-queue-buffer-size", AddressSettings::getInitialQueueBufferSize),
            new Element("management-browse-page-size", AddressSettings::getManagementBrowsePageSize),
            new Element(
                    "management-message-attribute-size-limit",
                    AddressSettings::getManagementMessageAttributeSizeLimit));

    AddressConfiguration read(String name) {
        var address = SimpleString.of(name);
        if (name.length() > NameRules.LENGTH_MAX || !operator.isInTenant(address)) {
            throw CmqError.PARAMETERS_ERROR.because(
                    "address", name, "a name of this tenant with up to " + NameRules.LENGTH_MAX + " characters");
        }
        operator.require("address", name, Permission.SEE, address);
        var effective = server.getAddressSettingsRepository().getMatch(name);
        var unset = new AddressSettings();
        var settings = ELEMENTS.stream()
                .map(element -> new AddressConfiguration.Setting(
                        element.name(),
                        element.valueIn(effective),
                        element.valueIn(effective).equals(element.valueIn(unset))))
                .toList();
        return new AddressConfiguration(settings, divertsFrom(address));
    }

    /** Leaves out the broker's own diverts, which implement the subscriptions of queues to topics. */
    private List<AddressConfiguration.Divert> divertsFrom(SimpleString address) {
        return server.getPostOffice()
                .getAllBindings()
                .filter(binding -> binding.getAddress().equals(address))
                .flatMap(binding -> binding.getBindable() instanceof Divert divert ? Stream.of(divert) : Stream.empty())
                .map(AddressConfigurationReader::describe)
                .filter(divert -> !divert.name().startsWith(InternalQueues.PREFIX))
                .sorted(Comparator.comparing(AddressConfiguration.Divert::name))
                .toList();
    }

    private static AddressConfiguration.Divert describe(Divert divert) {
        var filter = divert.getFilter();
        return new AddressConfiguration.Divert(
                divert.getUniqueName().toString(),
                Objects.toString(divert.getForwardAddress(), ""),
                filter == null ? "" : Objects.toString(filter.getFilterString(), ""),
                divert.isExclusive());
    }

    /** A child element of {@code <address-setting>}. */
    private record Element(String name, Function<AddressSettings, @Nullable Object> getter) {
        String valueIn(AddressSettings settings) {
            return Objects.toString(getter.apply(settings), "");
        }
    }
}
