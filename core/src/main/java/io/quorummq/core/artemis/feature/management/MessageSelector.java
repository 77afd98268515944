/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.message.selector.FilterCorrector;
import io.quorummq.core.artemis.message.selector.SelectorDepthLimit;
import io.quorummq.core.artemis.message.selector.SelectorRewriter;
import io.quorummq.core.artemis.message.selector.XPathCost;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.limit.ResourceLimits;
import io.quorummq.core.management.MessageSelection;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.utils.SelectorTranslator;

/**
 * Tests whether a message meets the criteria, such as message IDs or a JMS selector, that an operator gave for browsing
 * or moving messages. It also validates the selector.
 */
public final class MessageSelector implements Predicate<MessageReference> {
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
        return MessageMapper.visibleId(ref.getMessage(), ref.getMessageID()).value();
    }

    @Override
    public boolean test(MessageReference ref) {
        return (selection.ids().isEmpty() || selection.ids().contains(idOf(ref)))
                && (!selection.isForDeadLetters()
                        || MessageMapper.deadLetter(ref.getMessage())
                                .filter(selection::includes)
                                .isPresent())
                && (filter.isEmpty() || filter.get().match(ref.getMessage()));
    }
}
