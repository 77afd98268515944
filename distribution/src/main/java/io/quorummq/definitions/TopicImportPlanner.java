/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.core.CmqError;
import io.quorummq.core.Limits;
import io.quorummq.core.message.NameRules;
import io.quorummq.core.topic.FilterType;
import io.quorummq.definitions.PlannedChange.ImportPhase;
import io.quorummq.rest.action.RequestParams;
import java.util.List;
import java.util.Map;

/** Validates a topic in a definitions file and plans the changes that create or update it. */
record TopicImportPlanner(ImportPlan plan) {
    private static final String FILTER_TYPE = "filterType";

    /** The attributes of a topic that was created through JMS. */
    private static final Map<String, Object> DEFAULTS =
            Map.of(FILTER_TYPE, FilterType.TAGS.number(), "maxMsgSize", Limits.DEFAULT.messageBytes(), "trace", false);

    static boolean hasRoutingKeys(Definition topic) {
        return topic.text(FILTER_TYPE).equals(Integer.toString(FilterType.ROUTING_KEY.number()));
    }

    void planChanges(Definition topic) {
        check(topic);
        var present = plan.findExisting(topic);
        if (present.isEmpty() && hasRoutingKeys(topic)) {
            plan.call(ImportPhase.TOPICS_OF_CMQ, "create " + topic, "CreateTopic", topic.parameters());
            return;
        }
        var named = topic.parameters(List.of());
        if (present.isEmpty()) {
            plan.call(ImportPhase.TOPICS, "create " + topic, "DeclareTopic", named);
        }
        var before = present.orElseGet(() -> Definition.of(DefinitionSection.TOPICS, named))
                .withDefaults(DEFAULTS);
        topic.requireSame(FILTER_TYPE, before);
        var changed = topic.differences(before);
        if (!changed.isEmpty()) {
            plan.call(
                    ImportPhase.ATTRIBUTES,
                    "set " + topic + " " + topic.show(changed),
                    "SetTopicAttributes",
                    topic.parameters(changed));
        }
    }

    private static void check(Definition topic) {
        QueueImportPlanner.checkName(topic.name());
        if (DEFAULTS.keySet().stream().anyMatch(topic::has)) {
            NameRules.requireValid(topic.name(), CmqError.TOPIC_NAME_FORMAT, "topicName");
        }
        var params = new RequestParams(topic.parameters());
        params.within(FILTER_TYPE, FilterType.TAGS.number(), FilterType.ROUTING_KEY.number());
        params.within("maxMsgSize", Limits.MESSAGE_BYTES_MIN, Limits.DEFAULT.messageBytes());
    }
}
