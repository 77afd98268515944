/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import io.quorummq.core.LogLimiter;
import io.quorummq.core.artemis.message.OpenWire;
import java.time.Duration;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.core.protocol.openwire.OpenWireInterceptor;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Command;
import org.apache.activemq.command.ConsumerInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns about consumers that use a feature of ActiveMQ Classic that Artemis ignores. They are not rejected, because their
 * applications run on Artemis.
 */
public final class UnsupportedClassicFeatures implements OpenWireInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(UnsupportedClassicFeatures.class);
    private static final Pattern COMPLETE_ADVISORIES = Pattern.compile(
            Pattern.quote(OpenWire.ADVISORY_PREFIX) + "(TempQueue|TempTopic|Connection|SlowConsumer\\..*)");

    private final LogLimiter warnings = new LogLimiter(Duration.ofMinutes(1), System::nanoTime);

    @Override
    public boolean intercept(Command command, RemotingConnection connection) {
        if (command instanceof ConsumerInfo consumer) {
            inspect(consumer, connection);
        }
        return true;
    }

    private void inspect(ConsumerInfo consumer, RemotingConnection connection) {
        var destination = consumer.getDestination();
        if (destination == null) {
            return;
        }
        var parts = destination.isComposite()
                ? destination.getCompositeDestinations()
                : new ActiveMQDestination[] {destination};
        for (var part : parts) {
            for (var feature : Feature.values()) {
                if (uses(feature, consumer, part) && warnings.allows(feature)) {
                    LOG.warn(
                            "The ActiveMQ Classic consumer of {} at {} uses an unsupported feature. {}",
                            part,
                            connection.getRemoteAddress(),
                            feature.advice);
                }
            }
        }
    }

    private static boolean uses(Feature feature, ConsumerInfo consumer, ActiveMQDestination destination) {
        var name = String.valueOf(destination.getPhysicalName());
        var isQueue = destination.isQueue();
        return switch (feature) {
            case ADVISORY ->
                !isQueue
                        && name.startsWith(OpenWire.ADVISORY_PREFIX)
                        && !COMPLETE_ADVISORIES.matcher(name).matches();
            case RETROACTIVE -> !isQueue && consumer.isRetroactive();
            case PENDING_LIMIT -> !isQueue && consumer.getMaximumPendingMessageLimit() > 0;
        };
    }

    private enum Feature {
        ADVISORY("This advisory topic is silent or incomplete, and DestinationSource lists no existing destinations."
                + " Use the REST API instead."),
        RETROACTIVE("consumer.retroactive is ignored. The address setting retroactive-message-count applies instead."),
        PENDING_LIMIT(
                "consumer.maximumPendingMessageLimit is ignored. The address setting default-ring-size applies instead.");

        private final String advice;

        Feature(String advice) {
            this.advice = advice;
        }
    }
}
