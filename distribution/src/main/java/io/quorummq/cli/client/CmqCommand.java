/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.client;

import io.quorummq.cli.output.CliCommand;
import picocli.CommandLine.Mixin;

/** The base of the commands that call the CMQ API of a running node, which all have the options of {@link CmqCommandSupport}. */
public abstract class CmqCommand extends CliCommand {
    @Mixin
    protected CmqCommandSupport commands;

    protected CmqCommand(CmqCommandSupport commands) {
        this.commands = commands;
    }
}
