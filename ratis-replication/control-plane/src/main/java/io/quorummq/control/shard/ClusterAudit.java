/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.core.Audit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Writes audit log entries for the commands with which operators change or copy a cluster. */
final class ClusterAudit {

    /** The arguments that are logged. Others may be long or secret. */
    private static final List<String> ARGUMENTS = List.of(
            "node",
            "address",
            "shard",
            "tenant",
            "range",
            "count",
            "name",
            "seconds",
            "directory",
            "cancel",
            "branch",
            "outcome");

    private ClusterAudit() {}

    /**
     * Logs a request when it first reaches a node, because it may take effect although it fails or its response is lost.
     * The requests that nodes send on their own name no user.
     */
    static void log(CommandType<?, ?> type, ClusterRequest request) {
        var user = request.arguments().get(ClusterRequest.BY);
        if (user != null) {
            describe(type, request).ifPresent(text -> Audit.log(user, text));
        }
    }

    /** Returns the text of the entry, or empty if the request gets none. */
    static Optional<String> describe(CommandType<?, ?> type, ClusterRequest request) {
        var arguments = request.arguments();
        if (type.effect() != CommandType.Effect.AUDITED
                || arguments.containsKey("dryRun")
                || arguments.containsKey(ShardCommands.FORWARDED)) {
            return Optional.empty();
        }
        return Optional.of("requested cluster command " + request.command()
                + ARGUMENTS.stream()
                        .filter(arguments::containsKey)
                        .map(name -> " " + name + "=" + arguments.get(name))
                        .collect(Collectors.joining()));
    }
}
