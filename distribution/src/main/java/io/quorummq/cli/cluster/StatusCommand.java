/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.cli.output.CliCommand;
import io.quorummq.cluster.ClusterConnector;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The {@code status} command, a short form of {@code cluster status}. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description = "Show the leader and the replicas, as 'cluster status' does.")
public final class StatusCommand extends CliCommand implements Callable<Integer> {
    private final ClusterConnector connector;

    @Mixin
    private StatusOptions options = new StatusOptions();

    public StatusCommand(ClusterConnector connector) {
        this.connector = connector;
    }

    @Override
    public Integer call() {
        return options.print(connector, spec.commandLine());
    }
}
