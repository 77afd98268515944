/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.CmqError;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.tenant.TenantName;
import java.util.Optional;

/** The name of a CMQ topic, which follows the grammar of queue names. A queue may have the same name. */
public record TopicName(TenantName tenant, String value) {
    /** Rejects a name that CMQ's grammar does not allow with 4000/10590. */
    public TopicName {
        if (!isValid(value)) {
            throw CmqError.TOPIC_NAME_FORMAT.because("topicName", value);
        }
    }

    /** Creates a name in the default tenant. */
    public TopicName(String value) {
        this(TenantName.DEFAULT, value);
    }

    /** Parses an address as a topic name, if CMQ's grammar allows it. The tenant does not have to exist. */
    public static Optional<TopicName> fromAddress(String address) {
        return QueueName.fromAddress(address).map(name -> new TopicName(name.tenant(), name.value()));
    }

    /** Returns the same name in the given tenant. */
    public TopicName withTenant(TenantName other) {
        return other.equals(tenant) ? this : new TopicName(other, value);
    }

    /** Returns the address by which JMS and AMQP clients refer to the topic. */
    public String address() {
        return tenant.addressOf(value);
    }

    /** Returns whether CMQ's grammar allows this name. */
    public static boolean isValid(String value) {
        return QueueName.isValid(value);
    }

    /** Returns whether CMQ treats both names as the same topic. */
    public boolean matches(TopicName other) {
        return tenant.equals(other.tenant) && value.equalsIgnoreCase(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
