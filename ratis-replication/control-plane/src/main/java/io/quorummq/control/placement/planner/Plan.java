/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.planner;

import java.util.List;

/**
 * What the planner will do if nothing else changes.
 *
 * @param steps the steps that follow the running moves, in order
 * @param obstacles one sentence for each reason why something that should happen does not, or not yet
 * @param underReplicated the numbers of the shards that now have fewer working replicas than they should
 */
public record Plan(List<Step> steps, List<String> obstacles, List<Integer> underReplicated) {
    public Plan {
        steps = List.copyOf(steps);
        obstacles = List.copyOf(obstacles);
        underReplicated = List.copyOf(underReplicated);
    }
}
