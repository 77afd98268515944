/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.topic.LabelLimits;
import io.quorummq.core.topic.Topic;
import java.util.List;
import java.util.Map;

/**
 * Exempts the requests of the REST API, the commands and the console from the rules that exist only for CMQ's clients:
 * its default limits, its ranges of attributes, its small batches and filters, names that ignore letter case, and unlimited delivery attempts.
 */
public final class NativeRequests {
    /** The parameter whose presence marks a native request. */
    public static final String MARK = "NativeRanges";

    private static final List<QueueAttribute> LIMITED_BY_CMQ =
            List.of(QueueAttribute.MAX_MESSAGES, QueueAttribute.MAX_MESSAGE_BYTES, QueueAttribute.RETENTION);

    private NativeRequests() {}

    /**
     * Makes the parameters those of a native request. A new queue or topic gets only the limits that they set. The
     * sender spells out the others, so that a leader of any version applies no defaults.
     */
    public static void mark(String action, Map<String, String> parameters) {
        parameters.put(MARK, "1");
        if (action.equals("CreateQueue")) {
            LIMITED_BY_CMQ.forEach(limit -> putUnlessGiven(parameters, limit.parameter(), "none"));
        } else if (action.equals("CreateTopic")) {
            putUnlessGiven(parameters, "maxMsgSize", Integer.toString(Topic.NO_SIZE_LIMIT));
        }
    }

    /** Returns whether the parameters were {@linkplain #mark marked}. */
    public static boolean isMarked(Map<String, String> parameters) {
        return parameters.containsKey(MARK);
    }

    /** Returns the limits on tags and keys that apply to the request. */
    public static LabelLimits labelLimits(RequestParams params) {
        return isMarked(params.all()) ? LabelLimits.NATIVE : LabelLimits.CMQ;
    }

    private static void putUnlessGiven(Map<String, String> parameters, String name, String value) {
        if (parameters.getOrDefault(name, "").isEmpty()) {
            parameters.put(name, value);
        }
    }
}
