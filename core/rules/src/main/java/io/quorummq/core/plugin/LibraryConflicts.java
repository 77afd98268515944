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

    private final List<Path> replaceable;
    private final Map<String, Path> installedJarByClass = new HashMap<>();

    private LibraryConflicts(List<Path> replaceable) throws IOException {
        this.replaceable = replaceable;
        for (var jar : PluginFolders.jarsIn(replaceable.get(0).resolveSibling(""))) {
            classesIn(jar).forEach(name -> installedJarByClass.putIfAbsent(name, jar));
        }
    }

    /** Returns one line for each pair of conflicting jars, which says which of them is used and what to do. */
    public static List<String> in(Path home) {
        var lib = home.resolve("lib");
        try {
            var jars = PluginFolders.jarsIn(lib);
            var replaceable = PluginFolders.replaceableJars();
            if (jars.isEmpty() || replaceable.isEmpty()) {
                return List.of();
            }
            var installation = new LibraryConflicts(replaceable);
            var conflicts = new ArrayList<String>();
            for (var jar : jars) {
                for (var installed : installation.overlapping(jar)) {
                    if (Files.mismatch(jar, installed) >= 0) {
                        conflicts.add(installation.describe(jar, installed));
                    }
                }
            }
            return conflicts;
        } catch (IOException e) {
            return List.of(lib + ": cannot compare the jars with those of the installation: " + FileFailure.text(e));
        }
    }

    private List<Path> overlapping(Path jar) {
        return classesIn(jar).stream()
                .map(installedJarByClass::get)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    private String describe(Path jar, Path installed) {
        var conflict = replaceable.contains(installed)
                ? "%s: replaces the installation's %s for all plugins directly in lib/; if one needs the installation's version, %s"
                : "%s: its classes that are also in the installation's %s are ignored; if a plugin needs them, %s";
        return conflict.formatted(jar, installed.getFileName(), REMEDY);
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
