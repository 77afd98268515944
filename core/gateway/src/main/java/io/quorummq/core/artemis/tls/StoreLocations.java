/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.tls;

import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.activemq.artemis.utils.ClassloadingUtil;

/** Finds the local files from which Artemis reads a key store, trust store or revocation list. */
final class StoreLocations {
    private StoreLocations() {}

    /** Tries the location as a URL, a file and a class path resource, in the same order as Artemis. */
    @SuppressWarnings("deprecation") // Artemis uses this constructor, which accepts more than a URI does.
    static Optional<Path> localFile(String location) {
        try {
            return localFile(new URL(location));
        } catch (MalformedURLException notUrl) {
            var file = Path.of(location);
            var resource = Files.isRegularFile(file) ? null : ClassloadingUtil.findResource(location);
            return resource == null ? Optional.of(file) : localFile(resource);
        }
    }

    private static Optional<Path> localFile(URL url) {
        if (!url.getProtocol().equals("file")) {
            return Optional.empty();
        }
        try {
            return Optional.of(Path.of(URLDecoder.decode(url.getPath().replace("+", "%2B"), StandardCharsets.UTF_8)));
        } catch (IllegalArgumentException malformed) {
            return Optional.empty();
        }
    }

    /** Returns the key and certificate files that a store of type PEMCFG refers to. */
    static List<Path> pemSources(Path store) {
        try {
            return PemKeyStores.sources(PemKeyStores.settings(Files.newInputStream(store))).stream()
                    .sorted()
                    .flatMap(source -> localFile(source.replaceFirst("^(classpath:|file://)", "")).stream())
                    .toList();
        } catch (IOException | IllegalArgumentException unreadable) {
            // Loading the store reports the cause.
            return List.of();
        }
    }
}
