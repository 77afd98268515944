/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import java.util.Objects;
import org.apache.activemq.artemis.reader.MessageUtil;
import org.apache.activemq.artemis.selector.filter.BinaryExpression;
import org.apache.activemq.artemis.selector.filter.ConstantExpression;
import org.apache.activemq.artemis.selector.filter.PropertyExpression;

/**
 * Makes a no-local subscription match the messages that have no connection id, such as those that were published over
 * HTTP. Artemis implements no-local as {@code __AMQ_CID <> 'id'}, which is unknown for a missing id.
 */
final class NoLocalComparison {
    private NoLocalComparison() {}

    /** Does nothing for another comparison, or if this one is already corrected. */
    static void correct(BinaryExpression comparison) {
        // The parser turns "not equal" into the negation of "equal".
        if (comparison.getLeft() instanceof PropertyExpression property
                && MessageUtil.CONNECTION_ID_PROPERTY_NAME_STRING.equals(property.getName())
                && comparison.getExpressionSymbol().equals("=")
                && comparison.getRight() instanceof ConstantExpression constant
                && constant.getValue() instanceof String) {
            comparison.setLeft(message -> Objects.requireNonNullElse(property.evaluate(message), ""));
        }
    }
}
