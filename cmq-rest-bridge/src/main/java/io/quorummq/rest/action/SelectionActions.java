/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names the action for a request that selects messages or has a precondition. A leader of release 0.5.0 ignores parameters that it does
 * not know, and so would change or delete more than was requested. It rejects the name of a request that has such a parameter.
 */
public final class SelectionActions {
    private static final Map<String, String> SELECTING = Map.of(
            "BrowseMessages", "SearchMessages",
            "MoveMessages", "MoveSelectedMessages",
            "DiscardMessages", "DiscardSelectedMessages");

    private static final Set<String> CONDITIONAL = Set.of(
            "SetQueueAttributes",
            "PreviewQueueAttributes",
            "DeleteQueue",
            "RemoveQueue",
            "SetTopicAttributes",
            "DeleteTopic",
            "SetSubscriptionAttributes",
            "ClearSubscriptionFilterTags",
            "Unsubscribe",
            "SetTenantAttributes",
            "DeleteTenant");

    /** The other name of each action. */
    static final Map<String, String> ALIASES = Stream.concat(
                    SELECTING.entrySet().stream(), CONDITIONAL.stream().map(action -> Map.entry(action, action + "V2")))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    private static final Pattern NEWER = Pattern.compile(
            "exact|text|fromMillis|untilMillis|cursor|msgBody|properties|removeProperty.*|ifRevision.*|clearFilterTags");

    private SelectionActions() {}

    public static String nameOf(String action, Map<String, String> parameters) {
        var released = action.equals("BrowseMessages") ? Set.of("visible", "delayed") : Set.of();
        var isNewer = parameters.keySet().stream().anyMatch(NEWER.asMatchPredicate())
                || (parameters.containsKey("state") && !released.contains(parameters.get("state")));
        return isNewer ? ALIASES.getOrDefault(action, action) : action;
    }
}
