/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.output;

import java.time.Instant;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The option with which a command that can lose messages is confirmed in advance. */
public final class RiskConfirmation {
    @Option(names = "--yes", description = "Do not ask for confirmation")
    private boolean isConfirmed;

    /** Returns when the user has accepted the risk that the command has printed, and throws otherwise. */
    public void require(CommandLine command, ConfirmationPrompt prompt) {
        ask(command, isConfirmed ? question -> Optional.of(true) : prompt);
    }

    /** Works like {@link #require} for a command that has its own option. */
    public static void ask(CommandLine command, ConfirmationPrompt prompt) {
        command.getOut().flush();
        boolean isAccepted = prompt.confirm("Continue?")
                .orElseThrow(() -> new IllegalStateException("nothing was changed; add --yes to confirm"));
        if (!isAccepted) {
            throw new IllegalStateException("canceled; nothing was changed");
        }
    }

    /** Says what a shard loses if it continues from files whose last write has the given time. */
    public static String lossAfter(Optional<Instant> lastWrite) {
        return lastWrite
                .map(time -> "messages confirmed after " + time
                        + " are lost, and those consumed after it are delivered again")
                .orElse("it starts empty, without its queues and messages");
    }

    /** Says what shards lose if they continue from different moments. */
    public static String lossBetweenShards() {
        return "Messages that were being forwarded between shards, and transactions across shards, may be lost or repeated.";
    }
}
