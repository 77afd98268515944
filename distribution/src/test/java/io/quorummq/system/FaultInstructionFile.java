/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The faults that the brokers of a {@link FaultyBuild} are to inject, each once across all brokers, and the record of
 * those already injected.
 */
final class FaultInstructionFile {
    /** The system property that tells a broker where the instruction file is. */
    static final String PROPERTY = "quorummq.faulty.orders";

    private final Path file;

    private FaultInstructionFile(Path file) {
        this.file = file;
    }

    /** Writes the instructions to a new file. */
    static FaultInstructionFile in(Path file, List<String> orders) throws IOException {
        Files.write(file, orders, UTF_8);
        return new FaultInstructionFile(file);
    }

    /** Returns the system property that makes a node follow these instructions. */
    Map<String, String> property() {
        return Map.of(PROPERTY, file.toString());
    }

    /** Returns the number of instructions that have been carried out. */
    int injectedCount() throws IOException {
        return injectedFaults().size();
    }

    /** Returns the body of the message that the given instruction affected. */
    String affectedBody(String order) throws IOException {
        var done = injectedFaults();
        return done.stream()
                .filter(line -> line.startsWith(order + " "))
                .map(line -> line.substring(order.length() + 1))
                .findFirst()
                .orElseThrow(() -> new AssertionError("not done: " + order + ", but " + done));
    }

    private List<String> injectedFaults() throws IOException {
        var done = file.resolveSibling(file.getFileName() + ".done");
        return Files.exists(done) ? Files.readAllLines(done, UTF_8) : List.of();
    }
}
