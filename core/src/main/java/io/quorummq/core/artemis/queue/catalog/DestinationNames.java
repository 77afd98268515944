/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.catalog;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.core.topic.TopicName;
import java.util.Optional;
import org.apache.activemq.artemis.core.config.Configuration;

/**
 * Decides which valid names API callers can use in this broker, where a name could spell an address of another tenant
 * or of the broker itself.
 */
public record DestinationNames(Configuration configuration, TenantResolver owners) {
    /** Returns whether the name's address belongs to the name's tenant and is not reserved. */
    public boolean isUsable(QueueName name) {
        return violatedRule(name.tenant(), name.value()).isEmpty();
    }

    /** Works like {@link #isUsable(QueueName)}. */
    public boolean isUsable(TopicName name) {
        return violatedRule(name.tenant(), name.value()).isEmpty();
    }

    /** Fails with 4000/10020 unless a stored record may refer to this name. */
    public void requireStorable(String parameter, QueueName name) {
        requireStorable(CmqError.QUEUE_NAME_FORMAT, parameter, name.tenant(), name.value());
    }

    /** Fails with 4000/10590 unless a stored record may refer to this name. */
    public void requireStorable(TopicName name) {
        requireStorable(CmqError.TOPIC_NAME_FORMAT, "topicName", name.tenant(), name.value());
    }

    private void requireStorable(CmqError error, String parameter, TenantName tenant, String name) {
        violatedRule(tenant, name).ifPresent(rule -> {
            throw error.because(parameter, name, rule);
        });
    }

    private Optional<String> violatedRule(TenantName tenant, String name) {
        if (TenantResolver.isReserved(configuration, tenant, name)) {
            return Optional.of("a name that the broker does not reserve and that contains no wildcard");
        }
        // The prefix of any other tenant keeps the address within that tenant.
        return !tenant.isDefault() || owners.of(name).isDefault()
                ? Optional.empty()
                : Optional.of("a name that does not belong to another tenant");
    }
}
