/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.shard.LeaderBrokerLifecycle.LeaderContext;
import io.quorummq.control.split.SplitEngine;
import io.quorummq.core.artemis.split.JournalPruner;
import io.quorummq.replication.leadership.LeaderFiles;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** A model of {@code SplitCheck} and {@code JournalPruner} for a {@link SimulatedEngine}. */
record SimulatedSplitEngine() implements SplitEngine {
    @Override
    public Optional<String> obstacle(ShardSplit split, LeaderContext leader) {
        var ownership = SimulatedEngine.of(leader).ownership();
        var isPossible = ownership
                .find(split.tenant())
                .filter(tenant -> !ownership.isForeign(tenant))
                .filter(tenant -> {
                    var own = tenant.ranges().of(ownership.shard(), tenant.shard());
                    return split.range()
                            .map(range -> tenant.isSpread()
                                    && own.stream().anyMatch(part -> part.encloses(range))
                                    && !own.equals(List.of(range)))
                            .orElse(tenant.ranges().isEmpty());
                })
                .isPresent();
        return isPossible ? Optional.empty() : Optional.of(split.subject() + " cannot leave this shard");
    }

    @Override
    public void afterStop(ShardSplit split, LeaderContext leader, Consumer<SplitEngine.Verdict> action) {
        SimulatedEngine.of(leader)
                .afterClose(() -> action.accept(new SplitEngine.Verdict(obstacle(split, leader), Set.of())));
    }

    @Override
    public void prune(LeaderFiles leader, JournalPruner pruner) throws IOException {
        var side = pruner.side();
        var files = new EngineFiles(leader);
        files.setMessages(files.messages().stream()
                .filter(message -> side.isNewShard()
                        == (message.tenant().equals(side.tenant())
                                && side.range()
                                        .map(range -> range.contains(message.name()))
                                        .orElse(true)))
                .toList());
        files.retain(name -> !side.isNewShard() || side.tenant().isDefault() || name.equals(side.tenant()));
        var moving = files.find(side.tenant());
        if (moving.isPresent()) {
            var tenant = moving.get();
            files.store(side.range()
                    .map(range -> tenant.withRanges(tenant.ranges().with(range, pruner.newShard())))
                    .orElseGet(() -> tenant.onShard(pruner.newShard())));
        }
    }
}
