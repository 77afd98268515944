/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A capability that a fault requires of the machine on which it is injected. */
public enum FaultPrerequisite {
    /** A network namespace for each node, for network partitions. */
    NETWORK {
        @Override
        public Optional<String> missing() {
            return NodeNetwork.missing();
        }
    },
    /** A dedicated file-backed file system for each node, which can be filled or made to fail. */
    DISKS {
        @Override
        public Optional<String> missing() {
            return NodeDisk.missing();
        }
    },
    /** A preloaded library in each node that delays or fails its fsync calls. */
    SYNC {
        @Override
        public Optional<String> missing() {
            return FsyncFaultInjector.missing();
        }
    },
    /** An adjustable wall clock for each node. */
    CLOCK {
        @Override
        public Optional<String> missing() {
            return NodeClock.missing();
        }
    },
    /** A limit on the CPU time available to the nodes. */
    PROCESSORS {
        @Override
        public Optional<String> missing() {
            return ProcessorLimit.missing();
        }
    };

    /** Returns a user-readable reason why this machine lacks the capability, or empty if it has it. */
    public abstract Optional<String> missing();

    static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }

    /** Returns a message that names the first of the given programs that is not installed, if any. */
    static Optional<String> missingProgram(String... names) {
        return List.of(names).stream()
                .filter(name -> SystemCommand.find(name).isEmpty())
                .findFirst()
                .map(name -> "the program " + name + " is not installed");
    }

    static Optional<String> missingFile(Path file) {
        return Files.isWritable(file) ? Optional.empty() : Optional.of(file + " is not writable");
    }
}
