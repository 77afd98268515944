/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tenant;

import org.apache.activemq.artemis.protocol.amqp.exceptions.ActiveMQAMQPNotFoundException;

/**
 * Tells an operator that an address belongs to a tenant that this shard does not serve. The superclass makes Artemis pass the message to
 * AMQP clients with {@code amqp:not-found}, and JMS clients report an invalid destination.
 */
public final class ForeignTenantException extends ActiveMQAMQPNotFoundException {
    private static final long serialVersionUID = 1L;

    public ForeignTenantException(String address, TenantResolver owners) {
        super("address " + address + " belongs to tenant " + owners.of(address) + ", which "
                + (owners.isDisabled(owners.of(address))
                        ? "is disabled, because its stored record cannot be read: see 'quorummq cluster status'"
                        : "lives on another shard; log in with a credential of that tenant, or use one with --near "
                                + address));
    }

    /** Omits the stack trace. Artemis logs this exception, and a stack trace would not help the operator. */
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }
}
