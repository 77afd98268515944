/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.queue.QueueTags;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names the action for a request with a parameter that release 0.5.0 lacks. Such a leader ignores the parameter, and so would change or
 * delete more, or set less, than was requested. It rejects the other name.
 */
public final class SelectionActions {
    private static final Map<String, String> SELECTING = Map.of(
            "BrowseMessages", "SearchMessages",
            "MoveMessages", "MoveSelectedMessages",
            "DiscardMessages", "DiscardSelectedMessages");

    private static final Set<String> VERSIONED = Set.of(
            "CreateQueue",
            "DeclareQueue",
            "Subscribe",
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
                    SELECTING.entrySet().stream(), VERSIONED.stream().map(action -> Map.entry(action, action + "V2")))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    private static final Pattern NEWER = Pattern.compile(
            "exact|text|fromMillis|untilMillis|cursor|msgBody|properties|removeProperty.*|ifRevision.*|clearFilterTags");

    private static final Pattern NEWER_ATTRIBUTE = Pattern.compile(
            "owner|" + QueueTags.PARAMETER
                    + "|defaultDelaySeconds|.*Deduplication|groupBatches|lateDeletes|plainLeases|retry(DelayMillis|Multiplier|Jitter)|maxRetryDelayMillis");

    private SelectionActions() {}

    public static String nameOf(String action, Map<String, String> parameters) {
        var alias = ALIASES.get(action);
        if (alias == null) {
            return action;
        }
        var released = action.equals("BrowseMessages") ? Set.of("visible", "delayed") : Set.of();
        var isNewer = parameters.keySet().stream().anyMatch(NEWER.asMatchPredicate())
                || parameters.entrySet().stream().anyMatch(SelectionActions::setsNewerAttribute)
                || (parameters.containsKey("state") && !released.contains(parameters.get("state")));
        return isNewer ? alias : action;
    }

    private static boolean setsNewerAttribute(Map.Entry<String, String> parameter) {
        return NEWER_ATTRIBUTE.matcher(parameter.getKey()).matches()
                && !parameter.getValue().equalsIgnoreCase("none");
    }
}
