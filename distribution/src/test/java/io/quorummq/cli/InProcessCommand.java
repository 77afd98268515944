/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import io.quorummq.Main;
import io.quorummq.config.InstanceDirectory;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.stream.Stream;

/** The exit code of a command that has run in this process, and everything that it printed. */
public record InProcessCommand(int exitCode, String output) {
    /** Runs a command for the node with the given instance directory. */
    public static InProcessCommand run(InstanceDirectory home, String... words) {
        var arguments = Stream.concat(Stream.of(words), Stream.of("--home=" + home.directory()))
                .toArray(String[]::new);
        var out = new StringWriter();
        var exitCode = Main.commandLineFor(arguments)
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(out, true))
                .execute(arguments);
        return new InProcessCommand(exitCode, out.toString());
    }
}
