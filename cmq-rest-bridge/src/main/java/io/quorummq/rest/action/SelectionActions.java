/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Names the action for a request that selects messages. A leader of release 0.5.0 ignores parameters that it does not know, and so
 * would delete or move more messages than were selected. It rejects the name of a request that has such a parameter.
 */
public final class SelectionActions {
    /** The other name of each action. */
    static final Map<String, String> ALIASES = Map.of(
            "BrowseMessages", "SearchMessages",
            "MoveMessages", "MoveSelectedMessages",
            "DiscardMessages", "DiscardSelectedMessages");

    private static final Pattern NEWER =
            Pattern.compile("text|fromMillis|untilMillis|cursor|msgBody|properties|removeProperty.*");

    private SelectionActions() {}

    public static String nameOf(String action, Map<String, String> parameters) {
        var released = action.equals("BrowseMessages") ? Set.of("visible", "delayed") : Set.of();
        var isNewer = parameters.keySet().stream().anyMatch(NEWER.asMatchPredicate())
                || (parameters.containsKey("state") && !released.contains(parameters.get("state")));
        return isNewer ? ALIASES.getOrDefault(action, action) : action;
    }
}
