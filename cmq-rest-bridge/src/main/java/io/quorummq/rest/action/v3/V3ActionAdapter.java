/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.v3;

import io.quorummq.core.CmqError;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.tenant.TrafficClass;
import io.quorummq.core.topic.FilterType;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import io.quorummq.rest.action.topic.PublishMessage;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Adapts an action of API 2.0, CMQ's older HTTP API, so that it can be called under its name in the newer Tencent Cloud
 * API 3.0.
 *
 * @param renamed maps API 3.0 parameter names to their API 2.0 names, where they differ
 * @param answered the field of the action's reply to return, or an empty string for none
 */
record V3ActionAdapter(String name, Action action, Map<String, String> renamed, String answered) implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var parameters = withVersion2Names(params);
        // The action reads them under their other names, but the audit entry must list them as used.
        renamed.keySet().forEach(params::text);
        if (action instanceof PublishMessage
                && queues.topics().get(params.topicName()).filterType() == FilterType.ROUTING_KEY) {
            var keys = params.texts("msgTag");
            if (keys.size() != 1) {
                throw CmqError.LACKS_ROUTING_KEY.because("MsgTag", keys, "one routing key");
            }
            parameters.keySet().removeIf(key -> key.startsWith("msgTag"));
            parameters.put("routingKey", keys.get(0));
        }
        return action.perform(queues, params.derived(parameters), caller).thenApply(reply -> {
            var members = V3ModelMapper.pick(reply.members(), answered);
            if (traffic() == TrafficClass.SEND) {
                members.put("Result", true);
            }
            return Reply.of(members);
        });
    }

    @Override
    public Route route(RequestParams params) {
        return action.route(new RequestParams(withVersion2Names(params)));
    }

    private Map<String, String> withVersion2Names(RequestParams params) {
        var parameters = new HashMap<String, String>();
        params.all().forEach((key, value) -> {
            var stem = key.split("\\.", 2)[0];
            parameters.put(renamed.getOrDefault(stem, stem) + key.substring(stem.length()), value);
        });
        return parameters;
    }

    @Override
    public TrafficClass traffic() {
        return action.traffic();
    }

    @Override
    public boolean isAudited() {
        return action.isAudited();
    }

    @Override
    public CmqError failure() {
        return action.failure();
    }
}
