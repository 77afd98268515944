/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.control.protocol.ClusterRequest;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that select one outbox, as {@code quorummq shard outboxes} shows it. */
final class OutboxOptions {
    @Parameters(paramLabel = "ADDRESS", description = "The address for which the messages wait")
    private String address = "";

    @Option(names = "--from", required = true, paramLabel = "SHARD", description = "The shard on which they wait")
    private int shard;

    ClusterRequest request(String command) {
        return ClusterRequest.of(command)
                .with(ClusterRequest.SHARD, Integer.toString(shard))
                .with(ClusterRequest.NAME, address);
    }
}
