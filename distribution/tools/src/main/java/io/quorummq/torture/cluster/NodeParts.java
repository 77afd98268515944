/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.cluster;

import java.io.File;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What stands between one node and the machine, as far as the cluster was made with it. */
record NodeParts(
        @Nullable NodeNetwork network,
        @Nullable NodeDisk disk,
        @Nullable NodeSync sync,
        @Nullable NodeClock clock) {
    private static final String PRELOAD = "LD_PRELOAD";

    /** What the node's process is started with in its environment. */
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

    /** A command as it is run where the node runs. */
    List<String> inside(List<String> command) {
        var whole = new ArrayList<>(network == null ? List.<String>of() : network.inside());
        whole.addAll(command);
        return whole;
    }

    /** What is there, if the cluster was made with it. */
    static <T> T present(@Nullable T part, Need need) {
        if (part == null) {
            throw new IllegalStateException("this cluster was created without " + need);
        }
        return Objects.requireNonNull(part);
    }
}
