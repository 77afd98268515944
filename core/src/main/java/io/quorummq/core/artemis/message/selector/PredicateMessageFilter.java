/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import java.util.Map;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.selector.filter.Filterable;

/** A filter that selects messages for deletion by a predicate instead of a selector string. */
public record PredicateMessageFilter(Predicate<Message> condition) implements Filter {
    @Override
    public boolean match(Message message) {
        return condition.test(message);
    }

    @Override
    public boolean match(Map<String, String> properties) {
        return false;
    }

    @Override
    public boolean match(Filterable filterable) {
        return false;
    }

    @Override
    public SimpleString getFilterString() {
        return SimpleString.of(GENERIC_IGNORED_FILTER);
    }
}
