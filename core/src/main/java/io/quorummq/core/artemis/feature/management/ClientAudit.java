/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.Audit;
import io.quorummq.core.artemis.extension.SendStep;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.api.core.management.ManagementHelper;
import org.apache.activemq.artemis.core.postoffice.RoutingStatus;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerQueuePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Writes audit log entries for queues that JMS and AMQP clients delete, and for changes that they request through
 * Artemis' management API.
 */
final class ClientAudit implements ActiveMQServerQueuePlugin, SendStep {
    private static final Pattern READS = Pattern.compile("(get|is|list|count|browse|peek).*");

    private final SimpleString managementAddress;

    /** When each deletion began. The keys are weak, because no hook reports that a deletion has failed. */
    private final Map<Queue, Instant> deletions = Collections.synchronizedMap(new WeakHashMap<>());

    ClientAudit(SimpleString managementAddress) {
        this.managementAddress = managementAddress;
    }

    @Override
    public void beforeDestroyQueue(
            Queue queue,
            @Nullable SecurityAuth session,
            boolean checkConsumerCount,
            boolean removeConsumers,
            boolean autoDeleteAddress) {
        if (session != null && queue.isDurable()) {
            deletions.put(queue, Audit.now());
        }
    }

    @Override
    public void afterDestroyQueue(
            Queue queue,
            SimpleString address,
            @Nullable SecurityAuth session,
            boolean checkConsumerCount,
            boolean removeConsumers,
            boolean autoDeleteAddress) {
        if (session != null && queue.isDurable()) {
            var began = Objects.requireNonNullElseGet(deletions.remove(queue), Audit::now);
            Audit.log(String.valueOf(session.getUsername()), "deleted queue " + queue.getName(), began);
        }
    }

    @Override
    public void beforeSend(ServerSession session, @Nullable Transaction tx, Message message, SimpleString address) {
        if (managementAddress.equals(message.getAddressSimpleString())) {
            message.setUserContext(ClientAudit.class, Audit.now());
        }
    }

    @Override
    public void afterSend(ServerSession session, @Nullable Transaction tx, Message message, RoutingStatus result) {
        if (!managementAddress.equals(message.getAddressSimpleString())) {
            return;
        }
        var operation = message.getObjectProperty(ManagementHelper.HDR_OPERATION_NAME);
        if (operation != null && !READS.matcher(operation.toString()).matches()) {
            Audit.log(
                    String.valueOf(session.getUsername()),
                    operation + " on " + message.getObjectProperty(ManagementHelper.HDR_RESOURCE_NAME) + " by "
                            + managementAddress,
                    message.getUserContext(ClientAudit.class) instanceof Instant began ? began : Audit.now());
        }
    }
}
