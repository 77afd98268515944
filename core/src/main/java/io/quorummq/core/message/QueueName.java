/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import io.quorummq.core.CmqError;
import io.quorummq.core.tenant.TenantName;
import java.util.Optional;

/**
 * The name of a CMQ queue: a letter followed by letters, digits, hyphens or underscores, with at most 64 characters.
 * CMQ compares names case-insensitively, but JMS and AMQP do not, so the original case is preserved.
 */
public record QueueName(TenantName tenant, String value) {
    private static final int LENGTH_MAX = 64;

    /** Rejects a name that CMQ's grammar does not allow with 4000/10020. */
    public QueueName {
        if (!isValid(value)) {
            throw CmqError.QUEUE_NAME_FORMAT.because("queueName", value);
        }
    }

    /** Creates a name in the default tenant. */
    public QueueName(String value) {
        this(TenantName.DEFAULT, value);
    }

    /** Parses an address as a queue name, if CMQ's grammar allows it. The tenant does not have to exist. */
    public static Optional<QueueName> fromAddress(String address) {
        var tenant = TenantName.namedBy(address);
        return Optional.of(tenant.nameOf(address)).filter(QueueName::isValid).map(name -> new QueueName(tenant, name));
    }

    /** Returns the same name in the given tenant. */
    public QueueName withTenant(TenantName other) {
        return other.equals(tenant) ? this : new QueueName(other, value);
    }

    /** Returns the address by which JMS and AMQP clients refer to the queue. */
    public String address() {
        return tenant.addressOf(value);
    }

    /** Returns whether CMQ's grammar allows this name, which is required for CMQ callers to see the queue. */
    public static boolean isValid(String value) {
        if (value.isEmpty() || value.length() > LENGTH_MAX || !isLetter(value.charAt(0))) {
            return false;
        }
        for (var i = 1; i < value.length(); i++) {
            var c = value.charAt(i);
            if (!isLetter(c) && (c < '0' || c > '9') && c != '-' && c != '_') {
                return false;
            }
        }
        return true;
    }

    /** Returns whether CMQ treats both names as the same queue. */
    public boolean matches(QueueName other) {
        return tenant.equals(other.tenant) && value.equalsIgnoreCase(other.value);
    }

    private static boolean isLetter(char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }

    @Override
    public String toString() {
        return value;
    }
}
