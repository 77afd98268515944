/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.core.Audit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Writes audit log entries for the commands with which operators change or copy a cluster. */
final class ClusterAudit {
    private static final Set<String> COMMANDS = Set.of(
            ClusterRequest.ADD,
            ClusterRequest.REPLACE,
            ClusterRequest.REMOVE,
            ClusterRequest.TRANSFER,
            ClusterRequest.SHARD_TRANSFER,
            ClusterRequest.SHARD_ADD,
            ClusterRequest.SHARD_SPLIT,
            ClusterRequest.SHARD_DISCARD,
            ClusterRequest.COPIES,
            ClusterRequest.ZONE,
            ClusterRequest.DRAIN,
            ClusterRequest.MAINTENANCE,
            ClusterRequest.AUTO_SPLIT,
            ClusterRequest.BACKUP,
            ClusterRequest.RENEW);

    /** The arguments that are logged. Others may be long or secret. */
    private static final List<String> ARGUMENTS = List.of(
            ClusterRequest.NODE,
            ClusterRequest.ADDRESS,
            ClusterRequest.SHARD,
            ClusterRequest.TENANT,
            ClusterRequest.RANGE,
            ClusterRequest.COUNT,
            ClusterRequest.NAME,
            ClusterRequest.SECONDS,
            ClusterRequest.DIRECTORY,
            ClusterRequest.CANCEL);

    private ClusterAudit() {}

    /**
     * Logs a request when it first reaches a node, because it may take effect although it fails or its response is lost.
     * The requests that nodes send on their own name no user.
     */
    static void log(ClusterRequest request) {
        var user = request.arguments().get(ClusterRequest.BY);
        if (user != null) {
            describe(request).ifPresent(text -> Audit.log(user, text));
        }
    }

    /** Returns the text of the entry, or empty if the request gets none. */
    static Optional<String> describe(ClusterRequest request) {
        var arguments = request.arguments();
        if (!COMMANDS.contains(request.command())
                || arguments.containsKey(ClusterRequest.DRY_RUN)
                || arguments.containsKey(LeaderRequestRouter.FORWARDED)) {
            return Optional.empty();
        }
        return Optional.of("requested cluster command " + request.command()
                + ARGUMENTS.stream()
                        .filter(arguments::containsKey)
                        .map(name -> " " + name + "=" + arguments.get(name))
                        .collect(Collectors.joining()));
    }
}
