/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.settings.impl.AddressFullMessagePolicy;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.core.settings.impl.DiskFullMessagePolicy;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the addresses and queues that hold the broker's own state. They take the place of the users' address
 * settings, with which a match such as {@code #} would drop, repeat or hold that state.
 */
public final class InternalSettings {
    private static final String MQTT_PREFIX = "$sys.mqtt.";
    private static final String MQTT_SESSIONS = MQTT_PREFIX + "sessions";
    private static final String MIRROR_PREFIX = "$ACTIVEMQ_ARTEMIS_MIRROR";

    /** Begins the filter that Artemis gives to the queue of every MQTT subscription. */
    private static final SimpleString MQTT_SELECTOR = SimpleString.of("NOT ((AMQAddress = '");

    private static final int QUEUE_BUFFER_MESSAGES = 64;
    private static final int OUTBOX_MEMORY_BYTES = 20 << 20;
    private static final int MEMORY_MESSAGES = 20_000;

    /** The page size of a delay bucket. Pages are read whole, and several can be in memory at once. */
    private static final int DELAY_PAGE_BYTES = 2 << 20;

    private final Configuration configuration;
    private final AddressSettings ofMqtt = common();
    private final AddressSettings ofDelays =
            common().setMaxSizeBytes(0).setPageSizeBytes(DELAY_PAGE_BYTES).setMaxReadPageMessages(MEMORY_MESSAGES);
    private volatile Outboxes outboxes = Outboxes.limitedBy(null);

    /** The configuration may change later. */
    public InternalSettings(Configuration configuration) {
        this.configuration = configuration;
    }

    /** Returns the settings of an internal address, or null for any other. */
    public @Nullable AddressSettings of(String address) {
        if (isMqttState(address)) {
            return ofMqtt;
        }
        if (!address.startsWith(InternalQueues.PREFIX)) {
            return null;
        }
        var name = SimpleString.of(address);
        if (InternalQueues.OUTBOX.include(name)) {
            return ofOutboxes();
        }
        return InternalQueues.DELAY.include(name) ? ofDelays : null;
    }

    @SuppressWarnings("ReferenceEquality") // A new configuration has new objects.
    private AddressSettings ofOutboxes() {
        var limits = configuration.getAddressSettings().get(InternalQueues.OUTBOX.match());
        var known = outboxes;
        if (known.limits() != limits) {
            known = Outboxes.limitedBy(limits);
            outboxes = known;
        }
        return known.settings();
    }

    /** Returns whether the address holds the state of MQTT sessions, or a retained message. */
    public static boolean isMqttState(String address) {
        return address.startsWith(MQTT_PREFIX);
    }

    /** Resets the attributes that an internal queue has taken from address settings, even if it was stored with them. */
    public static void applyTo(QueueConfiguration queue) {
        var name = queue.getName().toString();
        var isInternal = InternalQueues.of(queue.getName()).isPresent()
                || isMqttState(queue.getAddress().toString())
                || name.startsWith(MIRROR_PREFIX);
        var filter = queue.getFilterString();
        if (queue.getRoutingType() == RoutingType.MULTICAST && filter != null && filter.startsWith(MQTT_SELECTOR)) {
            // Its consumer is a session, which outlives its connections.
            queue.setAutoDelete(false).setPurgeOnNoConsumers(false);
        }
        if (isInternal) {
            var isLastValue = name.equals(MQTT_SESSIONS);
            queue.setLastValue(isLastValue)
                    .setLastValueKey(isLastValue ? Message.HDR_LAST_VALUE_NAME.toString() : "")
                    .setRingSize(-1L)
                    .setAutoDelete(false)
                    .setNonDestructive(false)
                    .setPurgeOnNoConsumers(false)
                    .setExclusive(false)
                    .setMaxConsumers(-1)
                    .setConsumersBeforeDispatch(0)
                    .setDelayBeforeDispatch(-1L);
        }
    }

    private static AddressSettings common() {
        var none = SimpleString.of("");
        return new AddressSettings()
                .setAddressFullMessagePolicy(AddressFullMessagePolicy.PAGE)
                .setDiskFullMessagePolicy(DiskFullMessagePolicy.FAIL)
                .setDefaultAddressRoutingType(RoutingType.ANYCAST)
                .setDefaultQueueRoutingType(RoutingType.ANYCAST)
                .setAutoCreateQueues(false)
                .setAutoDeleteAddresses(false)
                .setAutoDeleteQueues(false)
                .setMaxDeliveryAttempts(-1)
                .setDeadLetterAddress(none)
                .setExpiryAddress(none)
                .setInitialQueueBufferSize(QUEUE_BUFFER_MESSAGES);
    }

    /** The settings of all outboxes, which follow the address setting with exactly their match. */
    private record Outboxes(@Nullable AddressSettings limits, AddressSettings settings) {
        static Outboxes limitedBy(@Nullable AddressSettings limits) {
            var defaults = common().setMaxSizeBytes(OUTBOX_MEMORY_BYTES)
                    .setMaxSizeMessages(MEMORY_MESSAGES)
                    .setMaxReadPageMessages(MEMORY_MESSAGES);
            return new Outboxes(limits, limits == null ? defaults : limits.mergeCopy(defaults));
        }
    }
}
