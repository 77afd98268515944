/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import java.io.File;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fault-injection layers between one test node and the machine: its network, disk, fsync calls and clock. Each is
 * present only if the cluster was created with it.
 */
record NodeFaultLayers(
        @Nullable NodeNetwork network,
        @Nullable NodeDisk disk,
        @Nullable FsyncFaultInjector sync,
        @Nullable NodeClock clock) {
    private static final String PRELOAD = "LD_PRELOAD";

    /** Returns the environment variables for the node's process. */
    Map<String, String> environment() {
        var all = new HashMap<String, String>();
        Stream.of(
                        sync == null ? Map.<String, String>of() : sync.environment(),
                        clock == null ? Map.<String, String>of() : clock.environment())
                .flatMap(own -> own.entrySet().stream())
                .forEach(entry -> all.merge(
                        entry.getKey(),
                        entry.getValue(),
                        (one, other) -> entry.getKey().equals(PRELOAD) ? one + File.pathSeparator + other : other));
        return all;
    }

    /** Wraps a command so that it runs in the node's network namespace. */
    ProcessBuilder inNamespace(ProcessBuilder command) {
        if (network != null) {
            command.command().addAll(0, network.commandPrefix());
        }
        return command;
    }

    /** Returns the given layer, or fails if the cluster was created without it. */
    static <T> T present(@Nullable T part, FaultPrerequisite need) {
        if (part == null) {
            throw new IllegalStateException(
                    "this cluster was created without " + need + ", which the fault to be injected requires");
        }
        return Objects.requireNonNull(part);
    }
}
