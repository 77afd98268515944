/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.feature.outbox.SendTarget;
import io.quorummq.core.artemis.limit.Backlog;
import java.util.List;

/** Answers the questions of other shards that need no session. */
record OwnerQueries(RemoteContext context, RemoteTargets targets, RuleChanges changes) {
    List<String> answer(int shard, Frame.Operation operation, List<String> arguments) throws Exception {
        return switch (operation) {
            case DESCRIBE_TARGET -> describe(shard, SendTarget.Key.parse(arguments));
            case FORGET_TARGETS -> {
                targets.forgetAll();
                yield List.of();
            }
            case FIND_CLIENT_ID -> ClientIds.answer(context.server(), arguments);
            case SEND_CHECK_BACKS -> RemoteCheckBacks.answer(context, arguments);
            case MEASURE_BACKLOG -> measureBacklog(arguments.get(0));
            case FIND_DUPLICATE -> RemoteDuplicates.answer(context, arguments);
            default -> throw new IllegalArgumentException("unexpected operation " + operation);
        };
    }

    private List<String> measureBacklog(String name) {
        var backlog = Backlog.of(context.server().locateQueue(name));
        return List.of(Long.toString(backlog.bytes()), Long.toString(backlog.progress()));
    }

    private List<String> describe(int shard, SendTarget.Key key) throws Exception {
        if (context.owners().isRemote(key.address().toString())) {
            throw new ShardUnavailableException(key.address() + " is no longer on shard " + context.shard());
        }
        changes.addReader(key.address(), shard);
        return context.outboxes().describe(key).values();
    }
}
