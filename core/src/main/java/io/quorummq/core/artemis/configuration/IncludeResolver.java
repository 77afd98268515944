/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.ConfigurationException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Resolves the reference to an included file. Only local files are allowed, relative to the including file or to the
 * instance directory.
 */
record IncludeResolver(Path from, Path home) {
    private static final Pattern SCHEME = Pattern.compile("^[A-Za-z][A-Za-z0-9+.-]+:.*");

    /** Converts a URI created by {@link Path#toUri()} back to a path. */
    static Path path(String uri) {
        return Path.of(URI.create(uri));
    }

    /**
     * Resolves a reference.
     *
     * @param place the location of the reference, for the error message
     */
    Path resolve(String reference, SourceLocation place) {
        try {
            if (!SCHEME.matcher(reference).matches()) {
                var beside = from.resolveSibling(reference);
                return (Files.exists(beside) ? beside : home.resolve(reference)).normalize();
            }
            if (reference.startsWith("file:")) {
                return path(reference).normalize();
            }
        } catch (IllegalArgumentException e) {
            throw invalidInclude(reference, place);
        }
        throw invalidInclude(reference, place);
    }

    private static ConfigurationException invalidInclude(String reference, SourceLocation place) {
        return new ConfigurationException(place + ": '" + reference + "' cannot be included; allowed: a local file");
    }
}
