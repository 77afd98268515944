/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.output;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The base of every command, which knows the command line that picocli has parsed for it. */
public abstract class CliCommand {
    @Spec
    protected CommandSpec spec = CommandSpec.create();

    /** Returns the error for invalid usage of this command, which ends it with exit code 2. */
    protected final ParameterException usageError(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
