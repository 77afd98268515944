/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.peer;

import java.util.regex.Pattern;

/**
 * Formats the IDs of clusters and members for logs, errors and reports. The whole IDs are secrets, because a peer port
 * without TLS accepts the calls of anyone who knows them.
 */
public final class ClusterIds {
    /** Enough to tell clusters apart. The names of scheduled backups have the same characters. */
    private static final int SHOWN_CHARACTERS = 8;

    /** Matches a UUID unless it is part of a path. No file is named after a cluster or a member. */
    private static final Pattern ID = Pattern.compile("(?<!/)(\\p{XDigit}{8})(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private ClusterIds() {}

    /** Returns the part of an ID, given as a UUID or its text, that may be shown. */
    public static String shortForm(Object id) {
        var text = id.toString();
        return text.substring(0, Math.min(SHOWN_CHARACTERS, text.length()));
    }

    /** Returns a text about Raft with the {@link #shortForm} of every ID. Ratis names members in all its messages and threads. */
    public static String shortenedIn(String text) {
        return ID.matcher(text).replaceAll("$1");
    }
}
