/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.topic;

import io.quorummq.core.CmqError;
import io.quorummq.core.message.MessageSize;
import java.util.List;

/** The limits on the tags, routing keys and binding keys of one interface. */
public enum LabelLimits {
    CMQ(5, 64, 15),
    /**
     * The limits of the REST API, the commands and the console. The tags must fit into the headers of a push request,
     * and every publish compares each word of its routing key with each word of each binding key.
     */
    NATIVE(64, 255, 31);

    private final int countMax;
    private final int keyBytesMax;
    private final int keyDotsMax;

    LabelLimits(int countMax, int keyBytesMax, int keyDotsMax) {
        this.countMax = countMax;
        this.keyBytesMax = keyBytesMax;
        this.keyDotsMax = keyDotsMax;
    }

    /** Returns the tags of a message. Fails with 4000/10720 if there are too many. */
    public Tags tags(List<String> values) {
        checkCount(CmqError.TAGS, "tags", values);
        return new Tags(values);
    }

    /** Returns the routing key. Fails if it is too long (4000/10350) or has too many dots (4000/10691). */
    public RoutingKey routingKey(String value) {
        checkKey("routingKey", value);
        return new RoutingKey(value);
    }

    /** Rejects too many tags (4000/10490) or binding keys (4000/10680), and a key that {@link #routingKey} would reject. */
    public void check(SubscriptionFilter filter) {
        switch (filter) {
            case SubscriptionFilter.ByTags(var tags) ->
                checkCount(CmqError.TOO_MANY_FILTER_TAGS, "filterTag", tags.values());
            case SubscriptionFilter.ByRoutingKey(var keys) -> {
                keys.forEach(key -> checkKey("bindingKey", key.toString()));
                checkCount(CmqError.TOO_MANY_BINDING_KEYS, "bindingKey", keys);
            }
        }
    }

    private void checkCount(CmqError error, String parameter, List<?> values) {
        if (values.size() > countMax) {
            throw error.because(parameter, values.size(), "at most " + countMax);
        }
    }

    private void checkKey(String parameter, String value) {
        if (MessageSize.ofText(value) > keyBytesMax) {
            throw CmqError.OUT_OF_RANGE.because(parameter, value, "at most " + keyBytesMax + " bytes");
        }
        if (value.chars().filter(c -> c == '.').count() > keyDotsMax) {
            throw CmqError.TOO_MANY_DOTS.because(parameter, value, "at most " + keyDotsMax + " dots");
        }
    }
}
