/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** Tests which libraries plugins and applications get. See docs/decisions/0058-plugin-libraries.md. */
final class LibraryLayoutIT {
    private static final Path LIB = OldRelease.currentInstallation().directory().resolve("lib");
    private static final List<String> REPLACEABLE = List.of(
            "itu",
            "jackson-annotations",
            "jackson-databind",
            "jackson-datatype-jdk8",
            "json-schema-validator",
            "plugins",
            "snakeyaml-engine");
    private static final Pattern REPLACEABLE_CLASS =
            Pattern.compile("com/fasterxml/jackson/(?!core)|com/networknt/|com/ethlo/|org/snakeyaml/");

    @Test
    void noNewLibraryPrecedesThoseOfPlugins() throws IOException {
        var libraries = jars(LIB, "*");
        libraries.removeAll(ownJars());

        assertThat(artifacts(libraries.stream()))
                .filteredOn(name -> !REPLACEABLE.contains(name))
                .as(
                        "a new library would shadow a plugin's copy: relocate it, or list it as replaceable here and in the launcher")
                .isSubsetOf(released());
        assertThat(LIB.resolveSibling("bin/quorummq")).content().contains(String.join(" | ", REPLACEABLE) + ")");
    }

    @Test
    void pluginsStillFindEveryReleasedLibrary() throws IOException {
        assertThat(artifacts(jars(LIB, "*").stream())).containsAll(released());
    }

    @Test
    void ownJarsNeitherContainNorUseALibraryThatPluginsCanReplace() throws IOException {
        for (var jar : ownJars()) {
            try (var zip = new ZipFile(jar.toFile())) {
                for (var entry : Collections.list(zip.entries())) {
                    var name = entry.getName();
                    // The rollout controller is a process without plugins.
                    if (name.endsWith(".class") && !name.startsWith("io/quorummq/kubernetes/")) {
                        assertThat(name).matches("(io/quorummq|quorummq/shaded|org/apache/(ratis|activemq|qpid))/.*");
                        var code = new String(zip.getInputStream(entry).readAllBytes(), ISO_8859_1);
                        assertThat(REPLACEABLE_CLASS.matcher(code).find())
                                .as("%s uses %s", name, REPLACEABLE_CLASS)
                                .isFalse();
                    }
                }
            }
        }
    }

    @Test
    void applicationsGetTheTestedVersions() throws IOException {
        var classPath = Files.readString(Path.of("src/test/clients/published/target/class-path.txt"));

        assertThat(classPath.split(File.pathSeparator, -1))
                .extracting(jar -> LIB.resolve(Path.of(jar).getFileName()))
                .as("declare a library whose version differs as a direct dependency of the published module")
                .isSubsetOf(jars(LIB, "*"));
    }

    @Test
    void advisoriesNameTheNettyInsideRatis() throws IOException {
        var netty = new Properties();
        try (var zip = new ZipFile(jars(LIB, "ratis-thirdparty-misc-*").get(0).toFile())) {
            netty.load(zip.getInputStream(zip.getEntry("META-INF/maven/io.netty/netty-codec-http2/pom.properties")));
        }

        assertThat(Path.of("../docs/security/threat-model.md"))
                .content()
                .contains("Netty " + netty.getProperty("version").replace(".Final", ""));
    }

    private static List<String> released() throws IOException {
        return artifacts(Files.readAllLines(ReleaseFixtures.V0_5_0.file("libraries.txt")).stream()
                .map(Path::of));
    }

    private static List<String> artifacts(Stream<Path> jars) {
        return jars.map(jar -> jar.getFileName().toString().replaceFirst("-\\d.*", ""))
                .toList();
    }

    private static List<Path> ownJars() throws IOException {
        var own = new ArrayList<Path>();
        for (var jar : jars(LIB, "*")) {
            if (OldRelease.isOurs(jar) && !REPLACEABLE.containsAll(artifacts(Stream.of(jar)))) {
                own.add(jar);
            }
        }
        return own;
    }

    private static List<Path> jars(Path directory, String glob) throws IOException {
        var jars = new ArrayList<Path>();
        try (var files = Files.newDirectoryStream(directory, glob + ".jar")) {
            files.forEach(jars::add);
        }
        return jars;
    }
}
