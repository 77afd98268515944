/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Identifies one state of the settings of a queue, topic, subscription or tenant. It is derived, and never stored. */
public record Revision(String value) {
    private static final int LENGTH = 20;

    /** Returns the digest of the settings, whose texts must be equal on every node and must not contain secrets. */
    public static Revision of(Object... settings) {
        var text = Stream.of(settings).map(String::valueOf).collect(Collectors.joining("\n"));
        return new Revision(Digests.sha256Hex(text.getBytes(UTF_8)).substring(0, LENGTH));
    }
}
