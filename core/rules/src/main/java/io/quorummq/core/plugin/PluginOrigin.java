/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.plugin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.Digests;
import io.quorummq.core.LineSanitizer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.jar.Attributes;
import java.util.jar.JarFile;

/**
 * Identifies the code of a plugin, so that the nodes can be compared.
 *
 * @param version the jar's {@code Implementation-Version} or Maven version, or an empty string
 * @param checksum the start of the SHA-256 hash of the jar, or of all jars in the plugin's folder
 */
public record PluginOrigin(String version, String checksum) {
    private static final int CHECKSUM_BYTES = 6;
    private static final int VERSION_LENGTH_MAX = 64;

    static PluginOrigin of(Class<?> plugin) throws IOException {
        var source = sourceOf(plugin);
        var digest = Digests.named("SHA-256");
        try (var out = new DigestOutputStream(OutputStream.nullOutputStream(), digest)) {
            if (Files.isDirectory(source)) {
                Files.copy(source.resolve(plugin.getName().replace('.', '/') + ".class"), out);
            } else {
                for (var jar :
                        plugin.getClassLoader() instanceof PluginClassLoader folder ? folder.jars() : List.of(source)) {
                    Files.copy(jar, out);
                }
            }
        }
        return new PluginOrigin(
                Files.isDirectory(source) ? "" : LineSanitizer.of(versionOf(source), VERSION_LENGTH_MAX),
                shortened(digest.digest()));
    }

    /** Returns a checksum of settings and their order. */
    static String checksumOf(Map<String, String> settings) {
        return shortened(Digests.named("SHA-256").digest(settings.toString().getBytes(UTF_8)));
    }

    private static String shortened(byte[] hash) {
        return HexFormat.of().formatHex(hash, 0, CHECKSUM_BYTES);
    }

    static Path sourceOf(Class<?> plugin) throws IOException {
        var location = plugin.getProtectionDomain().getCodeSource().getLocation();
        try {
            return Path.of(location.toURI());
        } catch (URISyntaxException e) {
            throw new IOException(location + " is not a file", e);
        }
    }

    private static String versionOf(Path file) throws IOException {
        try (var jar = new JarFile(file.toFile())) {
            var manifest = jar.getManifest();
            var stated = manifest == null
                    ? null
                    : manifest.getMainAttributes().getValue(Attributes.Name.IMPLEMENTATION_VERSION);
            if (stated != null) {
                return stated;
            }
            // A jar that includes its dependencies has one such file for each.
            var projects = jar.stream()
                    .filter(entry -> entry.getName().matches("META-INF/maven/.*/pom\\.properties"))
                    .toList();
            var project = new Properties();
            if (projects.size() == 1) {
                project.load(jar.getInputStream(projects.get(0)));
            }
            return project.getProperty("version", "");
        }
    }
}
