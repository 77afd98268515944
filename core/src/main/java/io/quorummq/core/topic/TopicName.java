/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.CmqError;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.tenant.TenantName;
import java.util.Optional;

/** The name of a CMQ topic, in the grammar of queues' names. A queue may have the same one. */
public record TopicName(TenantName tenant, String value) {
    /** Refuses with 4000/10590 what CMQ's grammar does not allow. */
    public TopicName {
        if (!isValid(value)) {
            throw CmqError.TOPIC_NAME_FORMAT.because("topicName", value);
        }
    }

    /** Of the default tenant. */
    public TopicName(String value) {
        this(TenantName.DEFAULT, value);
    }

    /** The name that this address spells, if CMQ's grammar allows it; its tenant need not exist. */
    public static Optional<TopicName> at(String address) {
        return QueueName.at(address).map(name -> new TopicName(name.tenant(), name.value()));
    }

    /** What this tenant means by the same name. */
    public TopicName in(TenantName other) {
        return other.equals(tenant) ? this : new TopicName(other, value);
    }

    /** What JMS and AMQP call it. */
    public String address() {
        return tenant.addressOf(value);
    }

    /** Whether CMQ's grammar allows this name. */
    public static boolean isValid(String value) {
        return QueueName.isValid(value);
    }

    /** Whether CMQ takes both for the same topic. */
    public boolean matches(TopicName other) {
        return tenant.equals(other.tenant) && value.equalsIgnoreCase(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
