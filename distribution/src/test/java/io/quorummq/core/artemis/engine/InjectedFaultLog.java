/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Records the faults that a faulty broker has injected, in a file next to its instruction file. Each line contains the
 * instruction and the body of the affected message.
 */
final class InjectedFaultLog {
    private final Path file;

    InjectedFaultLog(Path orders) {
        file = of(orders);
    }

    static Path of(Path orders) {
        return orders.resolveSibling(orders.getFileName() + ".done");
    }

    /** Returns whether the instruction has been carried out, possibly by an earlier leader. */
    synchronized boolean contains(FaultInstruction order) {
        return lines().stream().anyMatch(line -> line.startsWith(order + " "));
    }

    synchronized void add(FaultInstruction order, String body) {
        try {
            Files.writeString(
                    file,
                    order + " " + body.replace('\n', ' ') + "\n",
                    UTF_8,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<String> lines() {
        try {
            return Files.exists(file) ? Files.readAllLines(file, UTF_8) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
