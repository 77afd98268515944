/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.core.ConfigurationException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Collects the errors in a definitions file, so that they can all be reported at once. */
final class DefinitionErrors {
    private static final int TOLD_MAX = 20;

    private final List<String> found = new ArrayList<>();

    /** Adds an error. The line is 0 if the error is about an object that the file lacks. */
    void add(int line, @Nullable String fault) {
        found.add((line == 0 ? "" : "line " + line + ": ") + fault);
    }

    void requireNone() {
        if (!found.isEmpty()) {
            throw new ConfigurationException(
                    "nothing was imported: " + found.stream().limit(TOLD_MAX).collect(Collectors.joining("; "))
                            + (found.size() > TOLD_MAX ? "; and " + (found.size() - TOLD_MAX) + " more" : ""));
        }
    }
}
