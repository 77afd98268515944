/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import io.quorummq.core.CmqError;
import io.quorummq.core.ErrorSummary;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.api.ActionErrors;
import io.quorummq.rest.api.Problem;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** The error of an action as the REST API reports it, together with the field of the console's form that it concerns. */
final class ActionFailure extends RuntimeException {
    private static final Pattern INDEX = Pattern.compile("(\\.(\\d+|n)|\\[.*)$");
    private static final Pattern RANGE = Pattern.compile("(-?\\d+(?:\\.\\d+)?) to (-?\\d+(?:\\.\\d+)?)(?:,.*)?");
    private static final Set<String> POLICY_MEMBERS =
            Set.of("deadLetterQueue", "policy", "maxReceiveCount", "maxTimeToLive");

    /** The parameters that an error can mean by a name, in order of preference. */
    private static final Map<String, List<String>> MEANINGS = Map.of(
            "tenant",
            List.of("tenantName", "tenant"),
            "tag",
            List.of("filterTag", "msgTag"),
            "queueName",
            List.of("queueName", "deadLetterQueueName", "endpoint"),
            "deadLetterQueue",
            List.of("deadLetterQueueName"));

    private final transient Reply reply;
    private final transient Map<String, String> form;
    private final long requestId;

    ActionFailure(Reply reply, Map<String, String> form, long requestId) {
        super(reply.message(), null, false, false);
        this.reply = reply;
        this.form = form;
        this.requestId = requestId;
    }

    Problem problem() {
        return ActionErrors.toSpecificProblem(reply, Map.of("SecretId", "credential"));
    }

    Map<String, Object> members() {
        var members = problem().members(requestId);
        parameter().ifPresent(name -> {
            members.put("parameter", name);
            var rule = ErrorSummary.ruleOf(reply.details());
            if (!rule.isEmpty()) {
                members.put("rule", rule);
            }
            var range = RANGE.matcher(rule);
            // The range of a list or a text is that of its length.
            if (range.matches() && isNumber(name)) {
                members.put("min", new BigDecimal(range.group(1)));
                members.put("max", new BigDecimal(range.group(2)));
            }
        });
        return members;
    }

    private boolean isNumber(String name) {
        return POLICY_MEMBERS.contains(name) || form.getOrDefault(name, "").matches("-?[\\d.]+");
    }

    private Optional<String> parameter() {
        var name = INDEX.matcher(reply.details().parameter()).replaceFirst("");
        if (reply.outcome() == CmqError.MISSING_PARAMETER
                || (POLICY_MEMBERS.contains(name) && form.containsKey("deadLetterPolicy"))) {
            return Optional.of(name).filter(known -> !known.isEmpty());
        }
        var meanings = MEANINGS.getOrDefault(name, List.of(name));
        return meanings.stream()
                .filter(meaning -> isSent(meaning) && (meanings.size() == 1 || hasValue(meaning)))
                .findFirst();
    }

    private boolean isSent(String name) {
        return form.keySet().stream()
                .anyMatch(sent -> INDEX.matcher(sent).replaceFirst("").equals(name));
    }

    /** An empty value is no cause of an error, and neither is the word that removes an attribute. */
    private boolean hasValue(String name) {
        var value = form.getOrDefault(name, form.getOrDefault(name + ".0", ""));
        return !value.isEmpty() && !(name.equals("deadLetterQueueName") && value.equalsIgnoreCase("none"));
    }
}
