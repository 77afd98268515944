/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.CmqError;
import io.quorummq.core.message.NameRules;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.tenant.TenantName;
import java.util.Optional;

/** The name of a topic within its tenant, which follows {@link NameRules}. A queue may have the same name. */
public record TopicName(TenantName tenant, String value) {
    /** Rejects an invalid name with 4000/10590. */
    public TopicName {
        NameRules.requireValid(value, CmqError.TOPIC_NAME_FORMAT, "topicName");
    }

    /** Creates a name in the default tenant. */
    public TopicName(String value) {
        this(TenantName.DEFAULT, value);
    }

    /** Works like {@link QueueName#fromAddress}. */
    public static Optional<TopicName> fromAddress(TenantName owner, String address) {
        return QueueName.fromAddress(owner, address).map(name -> new TopicName(owner, name.value()));
    }

    /** Returns the same name in the given tenant. */
    public TopicName withTenant(TenantName other) {
        return other.equals(tenant) ? this : new TopicName(other, value);
    }

    /** Returns the address by which JMS and AMQP clients refer to the topic. */
    public String address() {
        return tenant.addressOf(value);
    }

    /** Returns whether the name follows CMQ's own grammar, and is therefore not an extended name. */
    public boolean isCmqName() {
        return NameRules.isCmqName(value);
    }

    /** Returns whether both names refer to the same topic. */
    public boolean matches(TopicName other) {
        return tenant.equals(other.tenant) && NameRules.match(value, other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
