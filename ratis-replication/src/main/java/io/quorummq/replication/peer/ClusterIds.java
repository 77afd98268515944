/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

/** Formats cluster IDs for logs, errors and reports. The whole ID is the key of the relay handshake, so it is not shown. */
public final class ClusterIds {
    /** Enough to tell clusters apart. The names of scheduled backups have the same characters. */
    private static final int SHOWN_CHARACTERS = 8;

    private ClusterIds() {}

    /** Returns the part of an ID, given as a UUID or its text, that may be shown. */
    public static String shortForm(Object id) {
        var text = id.toString();
        return text.substring(0, Math.min(SHOWN_CHARACTERS, text.length()));
    }
}
