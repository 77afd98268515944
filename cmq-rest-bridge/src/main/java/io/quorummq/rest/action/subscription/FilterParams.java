/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.subscription;

import io.quorummq.core.CmqError;
import io.quorummq.core.topic.BindingKey;
import io.quorummq.core.topic.SubscriptionFilter;
import io.quorummq.core.topic.Tags;
import io.quorummq.rest.action.Params;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Which messages a subscription gets, as parameters of a request and as members of an answer. */
public final class FilterParams {
    private static final int TAGS_MAX = 5;

    private FilterParams() {}

    /** The filter that the caller gave, if any: tags or binding keys, not both. */
    public static Optional<SubscriptionFilter> filter(Params params) {
        var tags = params.texts("filterTag");
        var keys = params.texts("bindingKey");
        if (!tags.isEmpty() && !keys.isEmpty()) {
            throw CmqError.PARAMETERS_ERROR.because("filterTag", tags, "filterTag or bindingKey, but not both");
        }
        if (tags.size() > TAGS_MAX) {
            throw CmqError.TOO_MANY_FILTER_TAGS.because("filterTag", tags.size(), "at most " + TAGS_MAX);
        }
        if (!keys.isEmpty()) {
            return Optional.of(new SubscriptionFilter.ByRoutingKey(
                    keys.stream().map(BindingKey::new).toList()));
        }
        return tags.isEmpty() ? Optional.empty() : Optional.of(new SubscriptionFilter.ByTags(new Tags(tags)));
    }

    static void add(SubscriptionFilter filter, Map<String, Object> members) {
        var tags = filter instanceof SubscriptionFilter.ByTags byTags
                ? byTags.tags().values()
                : List.<String>of();
        // The documents' tables and samples spell this one in two ways.
        members.put("filterTag", tags);
        members.put("filterTags", tags);
        members.put(
                "bindingKey",
                filter instanceof SubscriptionFilter.ByRoutingKey byKey
                        ? byKey.keys().stream().map(BindingKey::toString).toList()
                        : List.of());
    }
}
