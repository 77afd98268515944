/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of the last check for shards that need to be split.
 *
 * @param planned describes the next automatic step and its reason, if there is one
 * @param obstacles why a needed split is impossible, or does not start yet
 */
public record AutoSplitStatus(boolean isOn, List<String> planned, List<String> obstacles) {
    public AutoSplitStatus {
        planned = List.copyOf(planned);
        obstacles = List.copyOf(obstacles);
    }

    static AutoSplitStatus of(Json json) {
        return new AutoSplitStatus(json.bool("enabled"), json.texts("planned"), json.texts("obstacles"));
    }

    Map<String, Object> members() {
        var members = new LinkedHashMap<String, Object>();
        members.put("enabled", isOn);
        members.put("planned", planned);
        members.put("obstacles", obstacles);
        return members;
    }
}
