/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

import io.quorummq.core.tenant.TenantName;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.api.core.SimpleString;

/**
 * The contents of an outbox's queue name, {@code quorummq.outbox.<tenant>.<id>.<address>}. The address is encoded, because
 * it may contain wildcards.
 *
 * @param id a storage id, which distinguishes the successive outboxes of an address
 * @param address the address on another shard for which the outbox holds messages
 */
public record OutboxName(TenantName tenant, long id, String address) {
    private static final Pattern FORM = Pattern.compile("([a-z][a-z0-9-]{0,31})\\.([0-9]{1,18})\\.((?:[0-9a-f]{2})++)");

    /** Parses the name of a queue, and returns an empty result if it is not an outbox. */
    public static Optional<OutboxName> parse(SimpleString queue) {
        return InternalQueues.OUTBOX
                .id(queue)
                .map(FORM::matcher)
                .filter(Matcher::matches)
                .map(parts -> new OutboxName(
                        new TenantName(parts.group(1)),
                        Long.parseLong(parts.group(2)),
                        new String(HexFormat.of().parseHex(parts.group(3)), StandardCharsets.UTF_8)));
    }

    public SimpleString queue() {
        var encoded = HexFormat.of().formatHex(address.getBytes(StandardCharsets.UTF_8));
        return InternalQueues.OUTBOX.name(tenant + "." + id + "." + encoded);
    }
}
