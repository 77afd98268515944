/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.management;

import io.quorummq.core.Permission;
import io.quorummq.core.management.CallerRights;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.rest.action.RequestParams;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Adds to the rows of a list what the caller may do with each, if the request has {@code withAllowed=1}. */
final class AllowedMember {
    static final String CONSUME = "consume";
    static final String CHANGE = "change";
    static final String MANAGE = "manage";

    private static final List<Map.Entry<Permission, String>> WORDS = List.of(
            Map.entry(Permission.SEND, "send"),
            Map.entry(Permission.BROWSE, "browse"),
            Map.entry(Permission.RECEIVE, CONSUME),
            Map.entry(Permission.TRACE, "trace"),
            Map.entry(Permission.CHANGE, CHANGE),
            Map.entry(Permission.DELETE, "delete"));

    private final Optional<CallerRights> rights;

    AllowedMember(CmqQueueService queues, RequestParams params) {
        rights = params.flag("withAllowed").orElse(0) == 1
                ? Optional.of(queues.management().rights())
                : Optional.empty();
    }

    ResponseBuilder ofQueue(ResponseBuilder row, String queue) {
        return add(row, caller -> words(caller.onQueue(queue), caller));
    }

    ResponseBuilder ofDeadLetters(ResponseBuilder row, String queue, String source) {
        return add(row, caller -> {
            var words = words(caller.onQueue(queue), caller);
            if (words.contains(CONSUME) && caller.mayRedriveTo(source)) {
                words.add("redrive");
            }
            return words;
        });
    }

    ResponseBuilder ofTopic(ResponseBuilder row, String topic) {
        return add(row, caller -> words(caller.onTopic(topic), caller));
    }

    /** Adds a list that has the word, or else is empty. */
    ResponseBuilder of(ResponseBuilder row, String word, Predicate<CallerRights> isAllowed) {
        return add(row, caller -> isAllowed.test(caller) ? List.of(word) : List.of());
    }

    private ResponseBuilder add(ResponseBuilder row, Function<CallerRights, List<String>> words) {
        return rights.map(caller -> row.put("allowed", words.apply(caller))).orElse(row);
    }

    private static List<String> words(Set<Permission> permissions, CallerRights caller) {
        var words = new ArrayList<String>();
        WORDS.stream().filter(word -> permissions.contains(word.getKey())).forEach(word -> words.add(word.getValue()));
        if (caller.managesClients()) {
            words.add(MANAGE);
        }
        return words;
    }
}
