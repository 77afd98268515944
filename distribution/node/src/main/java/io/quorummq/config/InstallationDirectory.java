/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import java.nio.file.Path;

/** The installation directory from which this program was started. It contains bin/, lib/ and etc/. */
public record InstallationDirectory(Path directory) {
    private static final String PROPERTY = "quorummq.app";

    /** Returns the installation directory that the launcher script passed in a system property. */
    public static InstallationDirectory ofThisProcess() {
        var directory = System.getProperty(PROPERTY);
        if (directory == null) {
            throw new ConfigurationException(
                    "system property " + PROPERTY + " is not set: start the program with bin/quorummq");
        }
        return new InstallationDirectory(Path.of(directory));
    }

    /** Returns the path of a template for the etc/ directory of a new instance. */
    public Path template(String name) {
        return directory.resolve("etc").resolve(name);
    }
}
