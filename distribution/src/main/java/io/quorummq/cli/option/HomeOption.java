/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.option;

import io.quorummq.config.InstanceDirectory;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Selects the instance directory for a command: from the option, or else from the environment, or else the default
 * directory that {@code run} creates.
 */
public final class HomeOption {
    @Option(
            names = "--home",
            paramLabel = "DIR",
            description = "Instance directory of the node (default: $QUORUMMQ_HOME, otherwise ./quorummq-data)")
    private @Nullable Path directory;

    /** Returns the value of the option. */
    public Optional<Path> given() {
        return Optional.ofNullable(directory);
    }

    public InstanceDirectory home() {
        if (directory != null) {
            return InstanceDirectory.at(directory);
        }
        var fromEnvironment = System.getenv("QUORUMMQ_HOME");
        return InstanceDirectory.at(
                fromEnvironment == null || fromEnvironment.isBlank()
                        ? Path.of("quorummq-data")
                        : Path.of(fromEnvironment));
    }
}
