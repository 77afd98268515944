/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.subscription;

import io.quorummq.core.CmqError;
import io.quorummq.core.topic.BindingKey;
import io.quorummq.core.topic.LabelLimits;
import io.quorummq.core.topic.SubscriptionFilter;
import io.quorummq.core.topic.Tags;
import io.quorummq.rest.action.RequestParams;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Converts a subscription's message filter from request parameters and to response fields. */
public final class FilterParams {
    private FilterParams() {}

    /**
     * Returns the filter given in the request, if any. A request may have filter tags or binding keys, but not both.
     */
    public static Optional<SubscriptionFilter> filter(RequestParams params, LabelLimits limits) {
        var tags = params.texts("filterTag");
        // Tencent's PHP SDK misspells the name.
        var keys = params.texts(params.texts("bindingKey").isEmpty() ? "bindindKey" : "bindingKey");
        if (!tags.isEmpty() && !keys.isEmpty()) {
            throw CmqError.PARAMETERS_ERROR.because("filterTag", tags, "filterTag or bindingKey, but not both");
        }
        if (tags.isEmpty() && keys.isEmpty()) {
            return Optional.empty();
        }
        SubscriptionFilter filter = keys.isEmpty()
                ? new SubscriptionFilter.ByTags(new Tags(tags))
                : new SubscriptionFilter.ByRoutingKey(
                        keys.stream().map(BindingKey::new).toList());
        limits.check(filter);
        return Optional.of(filter);
    }

    static void add(SubscriptionFilter filter, Map<String, Object> members) {
        var tags = filter instanceof SubscriptionFilter.ByTags byTags
                ? byTags.tags().values()
                : List.<String>of();
        // The tables and the samples in CMQ's documentation spell this field differently, so both are returned.
        members.put("filterTag", tags);
        members.put("filterTags", tags);
        members.put(
                "bindingKey",
                filter instanceof SubscriptionFilter.ByRoutingKey byKey
                        ? byKey.keys().stream().map(BindingKey::toString).toList()
                        : List.of());
    }
}
