/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.extension;

/**
 * Formats the ids of queues, topics and subscriptions that CMQ callers see. An id is a prefix followed by at least
 * eight characters.
 */
public final class CmqResourceIds {
    private CmqResourceIds() {}

    /** Returns the id for the given prefix and number. */
    public static String of(String prefix, long number) {
        var digits = Long.toString(number, 36);
        return prefix + "0".repeat(Math.max(0, 8 - digits.length())) + digits;
    }
}
