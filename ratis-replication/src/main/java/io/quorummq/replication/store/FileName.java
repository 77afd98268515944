/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.store;

import java.nio.charset.StandardCharsets;

/**
 * The logical name of a replicated file, such as {@code journal/activemq-data-1.amq}. It exists only in the name table
 * and not on disk.
 */
public record FileName(String value) implements Comparable<FileName> {
    /** The maximum length of a name, in UTF-8 bytes. */
    public static final int BYTES_MAX = 512;

    public FileName {
        int bytes = value.getBytes(StandardCharsets.UTF_8).length;
        if (bytes < 1 || bytes > BYTES_MAX) {
            throw new IllegalArgumentException(
                    "invalid file name length of " + bytes + " bytes: must be between 1 and " + BYTES_MAX);
        }
        if (value.chars().anyMatch(c -> c < ' ' || c == 0x7f || c == '\\' || Character.isSurrogate((char) c))) {
            throw new IllegalArgumentException(
                    "file name \"" + value + "\": control characters and \\ are not allowed");
        }
        for (String part : value.split("/", -1)) {
            if (part.isEmpty() || part.equals(".") || part.equals("..")) {
                throw new IllegalArgumentException(
                        "file name \"" + value + "\": it must be relative, without empty parts, \".\" and \"..\"");
            }
        }
    }

    @Override
    public int compareTo(FileName other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }
}
