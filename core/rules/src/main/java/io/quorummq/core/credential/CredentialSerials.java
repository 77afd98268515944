/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import java.util.ArrayList;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Reads and writes the {@linkplain Credentials#serialOf serials} in the text of a credential file. Each is a comment, which
 * every change of its credential preserves.
 */
public final class CredentialSerials {
    private static final String PREFIX = "# serial ";

    private CredentialSerials() {}

    /** Returns the serials by the IDs of their credentials. */
    public static Map<String, String> in(String text) {
        return text.lines()
                .filter(line -> line.startsWith(PREFIX))
                .map(line -> line.substring(PREFIX.length()).split(" ", -1))
                .filter(words -> words.length == 2)
                .collect(Collectors.toUnmodifiableMap(words -> words[0], words -> words[1], (first, last) -> last));
    }

    /** Returns the text with a serial for the credential in its last line. */
    public static String with(String text, String secretId, String serial) {
        var lines = new ArrayList<>(without(text, secretId).lines().toList());
        lines.add(lines.size() - 1, PREFIX + secretId + " " + serial);
        return String.join("\n", lines) + "\n";
    }

    public static String without(String text, String secretId) {
        return text.lines()
                .filter(line -> !line.startsWith(PREFIX + secretId + " "))
                .collect(Collectors.joining("\n", "", "\n"));
    }
}
