/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.ConfigurationException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Which file a configuration means that it includes: one of this machine, beside the file that names it, or below the home. */
record IncludedFile(Path from, Path home) {
    private static final Pattern SCHEME = Pattern.compile("^[A-Za-z][A-Za-z0-9+.-]+:.*");

    /** The file of a URI that {@link Path#toUri()} made. */
    static Path path(String uri) {
        return Path.of(URI.create(uri));
    }

    /** @param place where it is named, for the refusal */
    Path named(String reference, Place place) {
        try {
            if (!SCHEME.matcher(reference).matches()) {
                var beside = from.resolveSibling(reference);
                return (Files.exists(beside) ? beside : home.resolve(reference)).normalize();
            }
            if (reference.startsWith("file:")) {
                return path(reference).normalize();
            }
        } catch (IllegalArgumentException e) {
            throw refusal(reference, place);
        }
        throw refusal(reference, place);
    }

    private static ConfigurationException refusal(String reference, Place place) {
        return new ConfigurationException(place + ": '" + reference + "' cannot be included; allowed: a local file");
    }
}
