/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split.automatic;

import io.quorummq.control.protocol.SplitProposal;
import java.util.List;
import java.util.Optional;

/**
 * The next step, and one sentence for each need that no step can meet.
 *
 * @param step empty if nothing is needed or possible
 */
record SplitDecision(Optional<Step> step, List<String> obstacles) {
    static final SplitDecision NOTHING = new SplitDecision(Optional.empty(), List.of());

    /** A change that relieves a shard or its leader. */
    sealed interface Step {
        /** Describes the step and its reason. */
        String description();
    }

    /** Moves the proposed part of a shard to a new shard. */
    record Split(SplitNeed need, SplitProposal part) implements Step {
        @Override
        public String description() {
            return "split " + part.description() + " off shard " + need.shard().shard() + " (" + need.reason() + ")";
        }
    }

    /** Transfers the leadership of a shard from a busy node to an idle one. */
    record Transfer(SplitNeed need, int shard, String node) implements Step {
        @Override
        public String description() {
            return "transfer the leadership of shard " + shard + " to " + node + " (" + need.reason() + ")";
        }
    }

    static SplitDecision of(Step step) {
        return new SplitDecision(Optional.of(step), List.of());
    }

    static SplitDecision blocked(SplitNeed need, String obstacle) {
        return new SplitDecision(
                Optional.empty(),
                List.of("Shard " + need.shard().shard() + " needs a split (" + need.reason() + "), but " + obstacle
                        + "."));
    }
}
