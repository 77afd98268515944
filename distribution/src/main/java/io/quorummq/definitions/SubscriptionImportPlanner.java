/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.core.message.QueueName;
import io.quorummq.core.topic.LabelLimits;
import io.quorummq.core.topic.SubscriptionFilter;
import io.quorummq.core.topic.SubscriptionTarget;
import io.quorummq.core.topic.WebhookUrls;
import io.quorummq.definitions.PlannedChange.ImportPhase;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.subscription.FilterParams;
import io.quorummq.rest.action.subscription.TargetParams;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Validates a topic subscription in a definitions file and plans the changes that create or update it. */
record SubscriptionImportPlanner(ImportPlan plan) {
    private static final String SIGNED = "signed";
    private static final String KEY = "signatureKey";
    private static final String ENDPOINT = "endpoint";
    private static final String TAGS = "filterTag";
    private static final String OWNER = "owner";
    private static final String SET = "SetSubscriptionAttributes";

    void planChanges(Definition entry) {
        var present = plan.findExisting(entry);
        var subscription = withKnownUrl(entry);
        present.ifPresent(found -> subscription.requireSame("protocol", found));
        check(withKnownUrl(plan.afterImport(DefinitionSection.SUBSCRIPTIONS, subscription.name())));
        if (subscription.is(SIGNED)
                && !subscription.has(KEY)
                && present.filter(found -> found.is(SIGNED)).isEmpty()) {
            throw new IllegalArgumentException(
                    "signature keys are never exported: add the subscription's \"signatureKey\", or"
                            + " set \"signed\": false");
        }
        if (present.isEmpty()) {
            var parameters = subscription.parameters();
            if (subscription.text("protocol").equalsIgnoreCase("http")) {
                // A file without this member describes an endpoint that does not expect metadata.
                parameters.putIfAbsent("includeMetadata", "0");
            }
            plan.call(ImportPhase.SUBSCRIPTIONS, "create " + subscription, "Subscribe", parameters);
            // The subscription keeps the messages of new users until its owner has been created too.
            plan.callIfNew(
                    subscription.text(OWNER),
                    ImportPhase.OWNERS,
                    ownerChange(subscription),
                    SET,
                    subscription.parameters(List.of(OWNER)));
        } else {
            change(subscription, present.get());
        }
    }

    /** Replaces the masked URL of an export with that of the existing subscription, so that an import keeps it. */
    private Definition withKnownUrl(Definition subscription) {
        var url = subscription.text(ENDPOINT);
        if (!WebhookUrls.isMasked(url)) {
            return subscription;
        }
        return plan.findExisting(subscription)
                .map(present -> present.text(ENDPOINT))
                .filter(known -> WebhookUrls.masked(known).equals(url))
                .map(known -> subscription.with(ENDPOINT, known))
                .orElseThrow(() -> new IllegalArgumentException(
                        "endpoint=" + url + " lacks its path and query: write the full URL, or export with --secrets"));
    }

    private void change(Definition subscription, Definition present) {
        var changed = new ArrayList<>(subscription.differences(present));
        if (subscription.texts(TAGS).isEmpty() && changed.remove(TAGS)) {
            plan.call(
                    ImportPhase.SUBSCRIPTIONS,
                    "set " + subscription + " filterTag=[]",
                    "ClearSubscriptionFilterTags",
                    subscription.parameters(List.of()));
        }
        if (changed.remove(OWNER)) {
            plan.call(ImportPhase.OWNERS, ownerChange(subscription), SET, subscription.parameters(List.of(OWNER)));
        }
        if (!changed.isEmpty()) {
            var parameters = subscription.parameters(changed);
            if (changed.contains(SIGNED)) {
                parameters.putIfAbsent(KEY, Definition.NONE);
            }
            plan.call(
                    ImportPhase.SUBSCRIPTIONS,
                    "set " + subscription + " " + subscription.show(changed),
                    SET,
                    parameters);
        }
    }

    private static String ownerChange(Definition subscription) {
        return "set " + subscription + " " + subscription.show(List.of(OWNER));
    }

    private void check(Definition subscription) {
        var params = new RequestParams(subscription.parameters());
        params.subscriptionName();
        var name = subscription.name();
        if (plan.afterImport(DefinitionSection.SUBSCRIPTIONS).stream()
                        .filter(other -> other.text("topicName").equals(subscription.text("topicName"))
                                && other.name().equalsIgnoreCase(name))
                        .count()
                > 1) {
            throw new IllegalArgumentException(
                    "the name of another subscription differs from this one only in letter case; rename this "
                            + "subscription in the definitions file");
        }
        var needsKeys = TopicImportPlanner.hasRoutingKeys(
                plan.afterImport(DefinitionSection.TOPICS, params.topicName().value()));
        var hasKeys = FilterParams.filter(params, LabelLimits.NATIVE)
                .filter(SubscriptionFilter.ByRoutingKey.class::isInstance)
                .isPresent();
        if (needsKeys != hasKeys) {
            throw new IllegalArgumentException(
                    needsKeys
                            ? "bindingKeys are required because the topic filters by routing keys"
                            : "bindingKeys require a topic that filters by routing keys");
        }
        var target = TargetParams.target(params, false);
        var queue = target instanceof SubscriptionTarget.HttpTarget http
                ? http.deadLetterQueue().map(QueueName::value)
                : Optional.of(target.endpoint());
        queue.ifPresent(named -> QueueImportPlanner.requireTarget(plan.afterImport(DefinitionSection.QUEUES, named)));
    }
}
