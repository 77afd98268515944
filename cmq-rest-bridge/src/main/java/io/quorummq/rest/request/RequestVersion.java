/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import io.quorummq.rest.action.MetadataParams;
import io.quorummq.rest.action.Pagination;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Chooses the version of a forwarded request. All versions have the same encoding. A higher one only makes a leader of
 * an older release reject the request, because that leader would silently ignore some of its parameters.
 */
final class RequestVersion {
    static final byte FIRST = 1;

    /** The version for requests with {@code tenant} or {@code transaction}. */
    private static final byte TENANTS = 2;

    /** The version for requests with message fields and the other parameters that were added with them. */
    static final byte LATEST = 3;

    /** The version of every request that one shard of a spread tenant sends to another, and of no other request. */
    static final byte FROM_SHARD = 4;

    private static final Set<String> OFF = Set.of("", "0", "false");
    private static final Set<String> LATEST_FLAGS =
            Set.of("orderedGroups", "ackTimeoutSeconds", "allNames", "includeMetadata");

    private RequestVersion() {}

    /** Returns the lowest version whose leaders understand all parameters, except possibly the trace context. */
    static byte of(String action, Map<String, String> parameters) {
        // Even an empty key selects the order that the following pages rely on.
        if (parameters.containsKey(Pagination.AFTER)) {
            return LATEST;
        }
        for (var parameter : parameters.entrySet()) {
            if (!parameter.getValue().isEmpty() && needsLatest(action, parameter.getKey(), parameter.getValue())) {
                return LATEST;
            }
        }
        return parameters.getOrDefault("tenant", "").isEmpty() && isOff(parameters.getOrDefault("transaction", ""))
                ? FIRST
                : TENANTS;
    }

    private static boolean needsLatest(String action, String name, String value) {
        return switch (name) {
            case "visibilityTimeout" -> isOrIsBatchOf("ReceiveMessage", action);
            case "deduplicationId" -> isOrIsBatchOf("PublishMessage", action);
            case "shard" -> action.equalsIgnoreCase("CreateTenant");
            default -> LATEST_FLAGS.contains(name) ? !isOff(value) : MetadataParams.isField(name);
        };
    }

    private static boolean isOrIsBatchOf(String single, String action) {
        return action.equalsIgnoreCase(single) || action.equalsIgnoreCase("Batch" + single);
    }

    private static boolean isOff(String flag) {
        return OFF.contains(flag.toLowerCase(Locale.ROOT));
    }
}
