/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;

/** Assembles the class path of the embedded broker and of cluster nodes from the jars inside the extension's jar. */
final class BrokerClassPath {
    private static final String JARS = "io/quorummq/junit/lib";

    private BrokerClassPath() {}

    /**
     * Returns the broker's jars, the extension itself, and the application's class directories. The latter let {@code
     * broker.xml} name the application's own plugins and key stores, without exposing its libraries to the broker.
     */
    static List<Path> create() throws IOException {
        var extension = pathOf(
                BrokerClassPath.class.getProtectionDomain().getCodeSource().getLocation());
        var classPath = new LinkedHashSet<Path>(
                Files.isDirectory(extension) ? jarsIn(extension.resolve(JARS)) : unpack(extension));
        classPath.add(extension);
        for (var root : Collections.list(BrokerClassPath.class.getClassLoader().getResources(""))) {
            if (root.getProtocol().equals("file")) {
                classPath.add(pathOf(root));
            }
        }
        return List.copyOf(classPath);
    }

    /** Copies the nested jars to a private directory, which is deleted when this process exits. */
    private static List<Path> unpack(Path extension) throws IOException {
        var directory = Files.createTempDirectory("quorummq-junit-").toAbsolutePath();
        directory.toFile().deleteOnExit();
        var copies = new ArrayList<Path>();
        try (var archive = FileSystems.newFileSystem(extension)) {
            for (var jar : jarsIn(archive.getPath(JARS))) {
                var copy = directory.resolve(nameOf(jar));
                copy.toFile().deleteOnExit();
                copies.add(Files.copy(jar, copy));
            }
        }
        return copies;
    }

    private static List<Path> jarsIn(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            throw new IOException("the broker's jars are missing from " + directory.toUri()
                    + ": build the extension with mvn package");
        }
        try (var jars = Files.list(directory)) {
            return jars.sorted(Comparator.comparing(BrokerClassPath::nameOf)).toList();
        }
    }

    private static String nameOf(Path jar) {
        return String.valueOf(jar.getFileName());
    }

    private static Path pathOf(URL url) throws IOException {
        try {
            return Path.of(url.toURI());
        } catch (URISyntaxException e) {
            throw new IOException("the class path entry " + url + " is not a valid file URL", e);
        }
    }
}
