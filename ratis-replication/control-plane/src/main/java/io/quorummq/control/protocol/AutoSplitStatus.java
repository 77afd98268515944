/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * The result of the last check for shards that need to be split.
 *
 * @param planned describes the next automatic step and its reason, if there is one
 * @param obstacles why a needed split is impossible, or does not start yet
 */
public record AutoSplitStatus(@JsonProperty("enabled") boolean isOn, List<String> planned, List<String> obstacles) {
    public AutoSplitStatus {
        planned = List.copyOf(planned);
        obstacles = List.copyOf(obstacles);
    }
}
