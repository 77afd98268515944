/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import io.quorummq.config.InstallationDirectory;
import io.quorummq.localcluster.BrokerXmlEditor;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/**
 * A copy of the assembled product whose broker violates its guarantees when it is given {@link FaultInstructionFile}. The
 * faults run inside the broker's process and come from a JAR that is never part of a product build.
 */
final class FaultyBuild {
    private static final String PLUGIN = "io.quorummq.core.artemis.engine.FaultyPlugin";

    private final Path directory;

    private FaultyBuild(Path directory) {
        this.directory = directory;
    }

    /**
     * Creates the build in the given directory, which must not exist yet. Without fault instructions it behaves like
     * the product.
     */
    static FaultyBuild in(Path directory) throws IOException {
        var assembled = DistributionLauncher.assembledDirectory();
        var build = new FaultyBuild(directory);
        build.installDirectory(assembled.resolve("bin"), Files::copy);
        build.installDirectory(assembled.resolve("etc"), Files::copy);
        build.installDirectory(assembled.resolve("lib"), (file, own) -> Files.createSymbolicLink(own, file));
        build.configurePlugin();
        build.writeJar();
        return build;
    }

    private void installDirectory(Path part, FileInstaller taking) throws IOException {
        var own = Files.createDirectories(directory.resolve(part.getFileName()));
        try (var files = Files.list(part)) {
            for (var file : files.toList()) {
                taking.install(file, own.resolve(file.getFileName()));
            }
        }
    }

    private void configurePlugin() throws IOException {
        var element = "<broker-plugin class-name=\"" + PLUGIN + "\"><property key=\"orders\" value=\"\\${"
                + FaultInstructionFile.PROPERTY + ":}\"/></broker-plugin>";
        new BrokerXmlEditor(directory).replace("</broker-plugins>", element + "</broker-plugins>");
    }

    private void writeJar() throws IOException {
        var inJar = PLUGIN.substring(0, PLUGIN.lastIndexOf('.')).replace('.', '/');
        try (var out = new JarOutputStream(Files.newOutputStream(directory.resolve("lib/faulty.jar")));
                var classes = Files.list(ownClasses().resolve(inJar))) {
            for (var file : classes.toList()) {
                out.putNextEntry(new JarEntry(inJar + "/" + file.getFileName()));
                out.write(Files.readAllBytes(file));
            }
        }
    }

    /** Returns the test classes of this module, in which the plugin's package contains only the plugin. */
    private static Path ownClasses() {
        try {
            var source = FaultyBuild.class.getProtectionDomain().getCodeSource();
            return Path.of(source.getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    InstallationDirectory installation() {
        return new InstallationDirectory(directory);
    }

    /** Copies or links a file of the product into the build. */
    private interface FileInstaller {
        void install(Path file, Path own) throws IOException;
    }
}
