/* SPDX-License-Identifier: Apache-2.0 */
package example;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.junit.QuorumMqBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;

/** Tests what the extension adds to the class path of an application. */
class ClassPathTest {
    private static final int JARS_MAX = 5;
    private static final String SERVICES = "META-INF/services/";

    /** The extension is the last dependency in the POM, so its subtree extends to the end of the file. */
    @Test
    void extensionAddsAtMostFiveJars() throws IOException {
        var jars = Files.readAllLines(Path.of("target", "dependency-tree.txt")).stream()
                .dropWhile(line -> !line.contains("io.quorummq:junit:jar"))
                .filter(line -> !line.isBlank())
                .toList();

        assertThat(jars).isNotEmpty().hasSizeLessThanOrEqualTo(JARS_MAX);
    }

    /** Spring Boot configures itself by the libraries that it finds, so none may be hidden in the extension's jar. */
    @Test
    void extensionJarHasOnlyClassesAndServicesInItsOwnNamespace() throws Exception {
        var location = QuorumMqBroker.class.getProtectionDomain().getCodeSource().getLocation();
        List<String> names;
        try (var jar = new ZipFile(Path.of(location.toURI()).toFile())) {
            names = jar.stream()
                    .filter(entry -> !entry.isDirectory())
                    .map(ZipEntry::getName)
                    .toList();
        }

        assertThat(names)
                .filteredOn(name -> name.endsWith(".class"))
                .isNotEmpty()
                .filteredOn(name -> !name.startsWith("io/quorummq/"))
                .isEmpty();
        assertThat(names)
                .filteredOn(name -> name.startsWith(SERVICES) && !name.startsWith(SERVICES + "io.quorummq."))
                .isEmpty();
    }
}
