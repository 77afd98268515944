/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.message.selector.FilterCorrector;
import io.quorummq.core.artemis.message.selector.SelectorDepthLimit;
import io.quorummq.core.artemis.message.selector.SelectorRewriter;
import io.quorummq.core.artemis.message.selector.XPathCost;
import io.quorummq.core.artemis.storage.message.MessageBody;
import io.quorummq.core.artemis.storage.message.MessageIds;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.limit.ResourceLimits;
import io.quorummq.core.management.MessageSelection;
import io.quorummq.core.management.MessageSelection.TimeRange;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.utils.SelectorTranslator;

/**
 * Tests whether a message meets the criteria, such as message IDs or a JMS selector, that an operator gave for browsing
 * or moving messages. It also validates the selector.
 */
public final class MessageSelector implements Predicate<FoundMessage> {
    private static final int SELECTOR_LENGTH_MAX = 4096;

    private final MessageSelection selection;
    private final Optional<Filter> filter;

    MessageSelector(MessageSelection selection) {
        this.selection = selection;
        this.filter = filterOf("selector", selection.selector());
    }

    /** Rejects text that is not a valid selector. */
    public static void check(String parameter, String text) {
        filterOf(parameter, text);
    }

    /** Parses a selector, or returns empty for empty text. Rejects an invalid selector. */
    static Optional<Filter> filterOf(String parameter, String text) {
        if (text.length() > SELECTOR_LENGTH_MAX) {
            throw CmqError.OUT_OF_RANGE.because(parameter, text, "up to " + SELECTOR_LENGTH_MAX + " characters");
        }
        if (SelectorDepthLimit.isTooDeep(text)) {
            throw CmqError.OUT_OF_RANGE.because(
                    parameter, text, "up to " + SelectorDepthLimit.LEVELS_MAX + " levels of parentheses and operators");
        }
        if (XPathCost.of(text) > ResourceLimits.XPATH_COST_MAX) {
            throw CmqError.OUT_OF_RANGE.because(
                    parameter, text, "XPATH expressions with a cost of up to " + ResourceLimits.XPATH_COST_MAX);
        }
        try {
            var filter = FilterImpl.createFilter(
                    SelectorTranslator.convertToActiveMQFilterString(SelectorRewriter.quoted(text)));
            FilterCorrector.applyTo(filter);
            return Optional.ofNullable(filter);
        } catch (ActiveMQException invalid) {
            throw CmqError.PARAMETERS_ERROR.because(parameter, text, "a JMS selector, such as region = 'north'");
        }
    }

    static long idOf(MessageReference ref) {
        return MessageIds.shown(ref.getMessage());
    }

    @Override
    public boolean test(FoundMessage found) {
        if (!selection.includes(found.state())) {
            return false;
        }
        var message = found.message();
        return (selection.ids().isEmpty() || hasId(message, found.id()))
                && (selection.enqueued().equals(TimeRange.ALWAYS)
                        || selection.enqueued().contains(MessageMapper.enqueuedMillis(message)))
                && (selection.sender().isEmpty() || selection.sender().equals(MessageIds.sender(message)))
                && (!selection.isForDeadLetters()
                        || MessageMapper.deadLetter(message)
                                .filter(selection::includes)
                                .isPresent())
                && (filter.isEmpty() || filter.get().match(message))
                && (selection.text().isEmpty() || MessageBody.contains(message, selection.text()));
    }

    private boolean hasId(Message message, long id) {
        return selection.ids().contains(id)
                || (!selection.isExact() && selection.ids().contains(MessageIds.origin(message, id)));
    }
}
