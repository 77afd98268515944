/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import java.nio.file.Path;
import java.util.List;

/** Provides the command line that starts QuorumMQ for a local cluster. */
@FunctionalInterface
public interface Launcher {
    /** Runs the shell script {@code bin/quorummq}, as a user would. */
    Launcher SCRIPT =
            directory -> List.of(directory.resolve("bin").resolve("quorummq").toString());

    /** Returns the command for an installation or instance directory, without the arguments for QuorumMQ. */
    List<String> command(Path directory);
}
