/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.management.AddressConfiguration;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.Caller;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RequestParams;
import io.quorummq.rest.action.Route;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Returns the address settings and diverts that are in effect for an address, whether or not it exists. */
public final class DescribeAddressSettings implements Action {
    @Override
    public CompletionStage<Reply> perform(CmqQueueService queues, RequestParams params, Caller caller) {
        var configuration = queues.inventory().configuration(params.required("address"));
        return new ResponseBuilder()
                .put(
                        "settingList",
                        configuration.settings().stream()
                                .map(DescribeAddressSettings::settingMembers)
                                .toList())
                .put(
                        "divertList",
                        configuration.diverts().stream()
                                .map(DescribeAddressSettings::divertMembers)
                                .toList())
                .completedReply();
    }

    @Override
    public Route route(RequestParams params) {
        return Route.toOwner(params.text("address"));
    }

    private static Map<String, Object> settingMembers(AddressConfiguration.Setting setting) {
        return new ResponseBuilder()
                .put("name", setting.name())
                .put("value", setting.value())
                .flag("isDefault", setting.isDefault())
                .map();
    }

    private static Map<String, Object> divertMembers(AddressConfiguration.Divert divert) {
        return new ResponseBuilder()
                .put("name", divert.name())
                .put("forwardingAddress", divert.forwardingAddress())
                .put("filter", divert.filter())
                .flag("exclusive", divert.isExclusive())
                .map();
    }

    @Override
    public boolean isReadOnly() {
        return true;
    }
}
