/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

/**
 * The client of a receive request.
 *
 * @param host its IP address, or an empty string if that is unknown
 * @param limitsAttempts whether {@code max-delivery-attempts} applies when its leases end. A queue's dead-letter policy
 *     always applies, and replaces that setting.
 */
public record Receiver(String user, String host, boolean limitsAttempts) {
    /** Stands for the process itself, and for the clients that have received from an earlier leader. */
    public static final Receiver UNKNOWN = new Receiver("", "", false);
}
