/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import io.quorummq.core.CmqError;
import io.quorummq.core.tenant.TenantName;
import java.util.Optional;

/**
 * The name of a queue within its tenant, which follows {@link NameRules}. The original case is preserved, because JMS
 * and AMQP are case-sensitive.
 */
public record QueueName(TenantName tenant, String value) {
    /** Rejects an invalid name with 4000/10020. */
    public QueueName {
        NameRules.requireValid(value, CmqError.QUEUE_NAME_FORMAT, "queueName");
    }

    /** Creates a name in the default tenant. */
    public QueueName(String value) {
        this(TenantName.DEFAULT, value);
    }

    /**
     * Returns the name by which a tenant refers to one of its addresses, if there is one. The owner must be given,
     * because {@code acme.orders} belongs to the default tenant unless the tenant {@code acme} exists.
     */
    public static Optional<QueueName> fromAddress(TenantName owner, String address) {
        return address.startsWith(owner.addressOf(""))
                ? Optional.of(owner.nameOf(address)).filter(QueueName::isValid).map(name -> new QueueName(owner, name))
                : Optional.empty();
    }

    /** Returns the same name in the given tenant. */
    public QueueName withTenant(TenantName other) {
        return other.equals(tenant) ? this : new QueueName(other, value);
    }

    /** Returns the address by which JMS and AMQP clients refer to the queue. */
    public String address() {
        return tenant.addressOf(value);
    }

    /** Returns whether a queue can have this name. */
    public static boolean isValid(String value) {
        return NameRules.isValid(value);
    }

    /** Returns whether the name follows CMQ's own grammar, and is therefore not an extended name. */
    public boolean isCmqName() {
        return NameRules.isCmqName(value);
    }

    /** Returns whether both names refer to the same queue. */
    public boolean matches(QueueName other) {
        return tenant.equals(other.tenant) && NameRules.match(value, other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
