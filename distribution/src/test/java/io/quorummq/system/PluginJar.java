/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/** Builds an operator's jar from source texts. */
final class PluginJar {
    private static final Pattern CLASS_NAME = Pattern.compile("public final class (\\w+)");

    private PluginJar() {}

    static void write(Path jar, List<String> sources, Path scratch) throws IOException {
        var classes = Files.createTempDirectory(scratch, "classes");
        var command = new ArrayList<>(List.of("-proc:none", "-d", classes.toString()));
        for (var source : sources) {
            var name = CLASS_NAME
                    .matcher(source)
                    .results()
                    .findFirst()
                    .orElseThrow()
                    .group(1);
            command.add(
                    Files.writeString(scratch.resolve(name + ".java"), source).toString());
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, command.toArray(String[]::new)))
                .isZero();
        Files.createDirectories(jar.getParent());
        try (var out = new JarOutputStream(Files.newOutputStream(jar));
                var files = Files.walk(classes)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                out.putNextEntry(new JarEntry(classes.relativize(file).toString()));
                out.write(Files.readAllBytes(file));
            }
        }
    }
}
