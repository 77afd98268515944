/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.extension.InternalBranch;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Remembers how an operator has ended branches, until their coordinators have ended the transactions too. */
final class HeuristicBranches {
    private static final Logger LOG = LoggerFactory.getLogger(HeuristicBranches.class);

    private final RemoteContext context;

    /** Whether each branch was committed. */
    private final Map<InternalBranch, Boolean> outcomes = new ConcurrentHashMap<>();

    private final Set<InternalBranch> inquiring = ConcurrentHashMap.newKeySet();

    HeuristicBranches(RemoteContext context) {
        this.context = context;
    }

    void load() {
        var resources = context.server().getResourceManager();
        resources
                .getHeuristicCommittedTransactions()
                .forEach(xid -> InternalBranch.of(xid).ifPresent(id -> outcomes.put(id, true)));
        resources
                .getHeuristicRolledbackTransactions()
                .forEach(xid -> InternalBranch.of(xid).ifPresent(id -> outcomes.put(id, false)));
    }

    /** Stores the outcome. It must be written before the branch ends. */
    void add(InternalBranch id, boolean commits) throws Exception {
        var record = context.server().getStorageManager().storeHeuristicCompletion(id.xid(), commits);
        context.server().getResourceManager().putHeuristicCompletion(record, id.xid(), commits);
        outcomes.put(id, commits);
    }

    byte outcomeOf(InternalBranch id) {
        var isCommitted = outcomes.get(id);
        if (isCommitted == null) {
            return Decisions.UNDECIDED;
        }
        return isCommitted ? Decisions.COMMITTED : Decisions.ROLLED_BACK;
    }

    /** Must be called when the coordinator commits a branch that no longer exists. */
    void onCommit(InternalBranch id) {
        if (outcomeOf(id) == Decisions.ROLLED_BACK) {
            LOG.warn(
                    "Branch {} was rolled back by an operator, but its transaction has committed. Its messages are delivered again.",
                    id);
        }
    }

    /** Forgets the outcomes that no coordinator will ask for. Must be called several times a second. */
    void check() {
        for (var id : outcomes.keySet()) {
            if (inquiring.add(id)) {
                var inquiry = new Packet(Packet.Kind.INQUIRE, context.shard(), id.transaction());
                BackgroundTasks.whenDone(context.call(id.coordinator(), inquiry), (response, failure) -> {
                    context.after(Duration.ofSeconds(1), () -> {
                        if (failure == null && response[0] != Decisions.UNDECIDED) {
                            BackgroundTasks.logFailure(context.write(() -> forget(id)), "forgetting branch " + id);
                        }
                        inquiring.remove(id);
                    });
                });
            }
        }
    }

    private void forget(InternalBranch id) throws Exception {
        outcomes.remove(id);
        var record = context.server().getResourceManager().removeHeuristicCompletion(id.xid());
        if (record >= 0) {
            context.server().getStorageManager().deleteHeuristicCompletion(record);
        }
    }
}
