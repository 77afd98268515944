/* SPDX-License-Identifier: Apache-2.0 */
/**
 * The commands of the {@code quorummq} command-line program.
 *
 * <p>To add a command:
 *
 * <ol>
 *   <li>Write its class in the subpackage for its subject. It supports {@code --help}, prints one line on standard
 *       error for each error, and uses the exit codes 0, 1 and 2.
 *   <li>Register it in {@code Main.commands()}, add a row to {@code ActionMatrix}, and regenerate the reference with
 *       {@code ReferencePagesTest}.
 *   <li>The launcher starts it without the broker's libraries unless it lists the command, so add a command that calls
 *       a node to {@code ClientCommandsIT}.
 * </ol>
 */
@NullMarked
package io.quorummq.cli;

import org.jspecify.annotations.NullMarked;
