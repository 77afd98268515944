/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugin;

import java.util.Map;

/** A message that a client is sending. It looks the same for all protocols. */
public interface IncomingMessage {
    /** Returns the tenant that owns the destination, which is {@code default} in a cluster without tenants. */
    String tenant();

    /** Returns the ID of the sender's credential or external user, or an empty string if security is disabled. */
    String user();

    /** Returns the address of the queue or topic, as in {@code broker.xml}: {@code orders}, or {@code acme.orders} for the tenant {@code acme}. */
    String destination();

    /**
     * Returns an unmodifiable snapshot of the application properties, including those that policies have set. A value is a string, a
     * boxed primitive or a byte array. The broker's own properties are left out.
     *
     * @throws MessageRejectedException if the message has more than 1,000 properties or 64 KiB of properties and headers, or a name longer than 255 bytes, so that a client cannot hide one
     */
    Map<String, Object> properties() throws MessageRejectedException;

    /**
     * Returns a copy of the body. Text is encoded in UTF-8, a map or list is rendered as JSON, and a serialized Java
     * object is not deserialized. The body is read only when this method is called.
     *
     * @throws MessageRejectedException if the body is larger than 16 MiB or 1/64 of the node's heap
     */
    byte[] body() throws MessageRejectedException;

    /**
     * Adds a property, or replaces the one with that name. Selectors, consumers and later policies see it.
     *
     * @param name a Java identifier of up to 255 ASCII characters that does not start with a prefix of the broker, such as {@code JMS} or {@code _AMQ}
     * @param value a {@code String} of up to 1,024 characters, a {@code Boolean}, an {@code Integer}, a {@code Long} or a {@code Double}
     * @throws IllegalArgumentException if the name or value is not allowed, or policies have already set 16 other properties
     */
    void setProperty(String name, Object value);
}
