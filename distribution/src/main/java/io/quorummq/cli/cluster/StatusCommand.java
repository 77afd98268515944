/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.cluster.ClusterConnector;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The {@code status} command, a short form of {@code cluster status}. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description = "Show the leader and the replicas, as 'cluster status' does.")
public final class StatusCommand implements Callable<Integer> {
    private final ClusterConnector connector;

    @Mixin
    private StatusOptions options = new StatusOptions();

    @Spec
    private CommandSpec spec = CommandSpec.create();

    public StatusCommand(ClusterConnector connector) {
        this.connector = connector;
    }

    @Override
    public Integer call() {
        return options.print(connector, spec.commandLine());
    }
}
