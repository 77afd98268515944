/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** What a fault needs of the machine that it is done on. */
public enum Need {
    /** A network namespace for each node, to cut it off. */
    NETWORK {
        @Override
        public Optional<String> missing() {
            return NodeNetwork.missing();
        }
    },
    /** A file system of its own for each node, in a file, to fill it and to break it. */
    DISKS {
        @Override
        public Optional<String> missing() {
            return NodeDisk.missing();
        }
    },
    /** A library between each node and the system, to slow down or fail its fsyncs. */
    SYNC {
        @Override
        public Optional<String> missing() {
            return NodeSync.missing();
        }
    },
    /** A wall clock for each node, to set it. */
    CLOCK {
        @Override
        public Optional<String> missing() {
            return NodeClock.missing();
        }
    },
    /** A limit on what the nodes have of the processors. */
    PROCESSORS {
        @Override
        public Optional<String> missing() {
            return ProcessorLimit.missing();
        }
    };

    /** Why this machine cannot do it, in words for the user; empty if it can. */
    public abstract Optional<String> missing();

    static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    /** The first of these programs that is not installed. */
    static Optional<String> missingProgram(String... names) {
        return List.of(names).stream()
                .filter(name -> Tool.find(name).isEmpty())
                .findFirst()
                .map(name -> "the program " + name + " is not installed");
    }

    static Optional<String> missingFile(Path file) {
        return Files.isWritable(file) ? Optional.empty() : Optional.of(file + " is not writable");
    }
}
