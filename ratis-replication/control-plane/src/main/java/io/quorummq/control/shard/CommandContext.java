/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.shard;

import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.Target;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.replication.leadership.LeaderFiles;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Where a command is being executed, and for whom.
 *
 * @param serving null unless the command's {@link Target} is a leader
 */
public record CommandContext(
        Shard shard, ClusterRequest request, @Nullable LeaderContext serving) {
    /** Returns the term in which this node serves the shard. The command's target must be a leader. */
    public LeaderContext leader() {
        if (serving == null) {
            throw new IllegalStateException("the target of " + request + " is not a leader");
        }
        return serving;
    }

    public LeaderFiles files() {
        return leader().files();
    }

    public ActiveBroker broker() {
        return leader().broker();
    }

    /** Returns the requester as the audit log names them, or null if the request names nobody. */
    public @Nullable String user() {
        return request.arguments().get(ClusterRequest.BY);
    }

    /** Returns the requester of a change that must have an entry in the audit log. */
    public String author() {
        return Objects.requireNonNullElse(user(), "somebody (command line)");
    }
}
