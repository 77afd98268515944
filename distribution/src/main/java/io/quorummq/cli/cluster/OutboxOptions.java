/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.control.protocol.AdminCommands;
import io.quorummq.control.protocol.AdminRequests.DiscardRequest;
import io.quorummq.control.protocol.AdminRequests.OutboxRequest;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.OutboxContents;
import io.quorummq.control.protocol.OutboxDiscardResponse;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that select one outbox, as {@code quorummq shard outboxes} shows it. */
final class OutboxOptions {
    @Parameters(paramLabel = "ADDRESS", description = "The address for which the messages wait")
    private String address = "";

    @Option(names = "--from", required = true, paramLabel = "SHARD", description = "The shard on which they wait")
    private int shard;

    String describe() {
        return address + " on shard " + shard;
    }

    Call<OutboxContents> list() {
        return Call.of(AdminCommands.SHARD_OUTBOX, new OutboxRequest(shard, address));
    }

    Call<OutboxDiscardResponse> discard(long count) {
        return Call.of(AdminCommands.SHARD_DISCARD, new DiscardRequest(shard, address, count));
    }
}
