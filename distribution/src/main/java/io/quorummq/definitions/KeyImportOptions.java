/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import picocli.CommandLine.Option;

/** The options that say how an import treats the keys in its file. */
public final class KeyImportOptions {
    @Option(names = "--overlap", description = "Keep the previous key of a user valid if the file has a new one")
    private boolean overlaps;

    @Option(
            names = "--allow-short-keys",
            description =
                    "Accept keys of fewer than 16 characters, as an export may have; requires an instance directory")
    private boolean allowsShortKeys;

    boolean overlaps() {
        return overlaps;
    }

    boolean allowsShortKeys() {
        return allowsShortKeys;
    }
}
