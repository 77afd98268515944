/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import io.quorummq.config.ArtemisInstance;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.ShellQuoter;
import io.quorummq.core.artemis.configuration.ConfigFinding;
import io.quorummq.core.file.FileFailure;
import io.quorummq.node.InstanceValidator;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/**
 * Prints the findings of {@code check} for a migrated Artemis instance, plus any additional findings for the new
 * instance.
 */
record MigrationReport(InstanceDirectory old, InstanceDirectory created) {
    void print(PrintWriter out) {
        var findings = findings();
        findings.forEach(out::println);
        if (findings.stream().anyMatch(ConfigFinding::isError)) {
            out.println("Fix the errors in the new instance before you start it, and verify the result with"
                    + " 'quorummq check " + ShellQuoter.of(created.directory()) + "'");
        }
    }

    /**
     * Collects the findings with a class loader for the instance's plugins, which are not on this process's class path.
     */
    private List<ConfigFinding> findings() {
        var thread = Thread.currentThread();
        var previous = thread.getContextClassLoader();
        try (var plugins = new URLClassLoader(jars(), previous)) {
            thread.setContextClassLoader(plugins);
            return compare();
        } catch (IOException e) {
            return List.of(ConfigFinding.warning("the configuration was not checked: " + FileFailure.text(e)));
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    private List<ConfigFinding> compare() {
        var findings = new ArrayList<>(new InstanceValidator(old).report());
        var known = findings.stream().map(finding -> relative(finding, old)).toList();
        new InstanceValidator(created)
                .report().stream()
                        .filter(finding -> !known.contains(relative(finding, created)))
                        .forEach(findings::add);
        findings.addAll(ArtemisInstance.filesOutside(created));
        return findings;
    }

    private static String relative(ConfigFinding finding, InstanceDirectory home) {
        return finding.text().replace(home.directory().toString(), "");
    }

    private URL[] jars() throws IOException {
        var jars = new ArrayList<URL>();
        try (var files = Files.newDirectoryStream(created.lib(), "*.jar")) {
            for (var file : files) {
                jars.add(file.toUri().toURL());
            }
        }
        return jars.toArray(URL[]::new);
    }
}
