/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.plugin;

import io.quorummq.core.file.FileFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Finds the jars in an instance's {@code lib/} that have other versions of the installation's classes. */
public final class LibraryConflicts {
    static final String REMEDY =
            "move the plugin and all its libraries into a folder of their own, such as lib/my-plugin/";

    private LibraryConflicts() {}

    /** Returns one line for each pair of conflicting jars, which says what to do. */
    public static List<String> in(Path home) {
        var lib = home.resolve("lib");
        try {
            var jars = PluginFolders.jarsIn(lib);
            var installedJars = jars.isEmpty() ? Map.<String, Path>of() : installedJarsByClass();
            var conflicts = new ArrayList<String>();
            for (var jar : jars) {
                for (var installed : classesIn(jar).stream()
                        .map(installedJars::get)
                        .filter(Objects::nonNull)
                        .distinct()
                        .toList()) {
                    if (Files.mismatch(jar, installed) >= 0) {
                        conflicts.add(jar + ": its classes that are also in the installation's "
                                + installed.getFileName() + " are ignored; if a plugin needs them, " + REMEDY);
                    }
                }
            }
            return conflicts;
        } catch (IOException e) {
            return List.of(lib + ": cannot compare the jars with those of the installation: " + FileFailure.text(e));
        }
    }

    private static Map<String, Path> installedJarsByClass() throws IOException {
        var jars = new HashMap<String, Path>();
        for (var jar : PluginFolders.jarsIn(
                PluginOrigin.sourceOf(LibraryConflicts.class).resolveSibling(""))) {
            classesIn(jar).forEach(name -> jars.putIfAbsent(name, jar));
        }
        return jars;
    }

    private static List<String> classesIn(Path jar) {
        try (var zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.endsWith(".class") && !name.endsWith("-info.class"))
                    .toList();
        } catch (IOException alsoSkippedOnTheClassPath) {
            return List.of();
        }
    }
}
