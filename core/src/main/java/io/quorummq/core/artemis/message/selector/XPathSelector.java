/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.LogLimiter;
import io.quorummq.core.artemis.message.convert.StoredText;
import io.quorummq.core.memory.ConversionMemory;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.ZipException;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.selector.filter.FilterException;
import org.apache.activemq.artemis.selector.filter.Filterable;
import org.apache.activemq.artemis.selector.filter.XPathExpression;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xml.sax.SAXException;

/**
 * Evaluates an {@code XPATH} selector on an untrusted body. By default, Artemis lets the body include local files and
 * URLs as external entities, holds one lock for all selectors, and never matches a large message. If a limit prevents the
 * evaluation, the result is the fallback that {@link FilterCorrector} has chosen. The filter's monitor guards each instance.
 */
public final class XPathSelector implements XPathExpression.XPathEvaluator {
    private static final Logger LOG = LoggerFactory.getLogger(XPathSelector.class);
    private static final LogLimiter WARNINGS = new LogLimiter(Duration.ofSeconds(10), System::nanoTime);
    private static final int LOGGED_CHARACTERS_MAX = 300;
    private static final long UNRESERVED_BYTES_MAX = 2 << 20;

    /** A text is in the tree, in a string builder, and in the resulting string. */
    private static final int TEXT_COPIES = 3;

    private static final Pattern LITERAL = Pattern.compile("'[^']*'|\"[^\"]*\"");
    private static final Pattern STRING_OPERATION =
            Pattern.compile(",\\s*+[^\\d]|(concat|translate|normalize-space)\\s*\\(");
    private static final Pattern PATH_COMPARISON = Pattern.compile("[=<>]\\s*+[^\\d=-]");

    private final String expression;
    private final javax.xml.xpath.XPathExpression compiled;
    private final int stringOperations;
    private final boolean comparesPaths;
    private boolean fallback;

    private XPathSelector(String expression) {
        this.expression = expression;
        try {
            compiled = XPathFactory.newDefaultInstance()
                    .newXPath()
                    .compile(LeadingDescents.of(expression).rewritten());
        } catch (XPathExpressionException e) {
            throw new IllegalArgumentException(e);
        }
        var code = LITERAL.matcher(expression).replaceAll("0");
        stringOperations = (int) STRING_OPERATION.matcher(code).results().count();
        comparesPaths = PATH_COMPARISON.matcher(code).find();
    }

    /** Must be called before the first selector is parsed. */
    public static void install() {
        XPathExpression.XPATH_EVALUATOR_FACTORY =
                expression -> ManagementFilters.evaluatorOf(expression).orElseGet(() -> new XPathSelector(expression));
    }

    /** Sets the result for a message on which the expression cannot be evaluated. */
    static void setFallback(XPathExpression expression, boolean result) {
        try {
            expression.evaluate(new Fallback(result));
        } catch (FilterException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public boolean evaluate(Filterable filtered) {
        if (filtered instanceof Fallback chosen) {
            fallback = chosen.result();
        }
        var message = JmsProperty.messageOf(filtered);
        return message != null && matches(message);
    }

    /** The size of a body says little about the size of its tree, so each attempt reserves more memory than the last. */
    private boolean matches(Message message) {
        var memory = ConversionMemory.ofThisProcess();
        var bytesMax = 2 * memory.bytesMax();
        var result = attempt(message, UNRESERVED_BYTES_MAX);
        for (var divisor = 16; result.isEmpty() && divisor > 0; divisor /= 4) {
            var bytes = bytesMax / divisor;
            result = memory.compute(bytes, () -> attempt(message, bytes));
        }
        return result.orElseGet(
                () -> fallBack(message, "it needs more than half of the heap (" + bytesMax + " bytes)"));
    }

    /** Returns an empty result if the memory is not enough. */
    private Optional<Boolean> attempt(Message message, long bytesMax) {
        try (var text = StoredText.open(message)) {
            var document = new LimitedXmlParser(bytesMax, this::textCopies).parse(text);
            return Optional.of((Boolean) compiled.evaluate(document, XPathConstants.BOOLEAN));
        } catch (LimitedXmlParser.TooLargeException e) {
            return Optional.empty();
        } catch (SAXException e) {
            return Optional.of(LimitedXmlParser.isLimit(e) && fallBack(message, String.valueOf(e.getMessage())));
        } catch (EOFException | ZipException | CharacterCodingException | XPathExpressionException malformed) {
            return Optional.of(false);
        } catch (IOException | ParserConfigurationException | RuntimeException | StackOverflowError e) {
            return Optional.of(fallBack(message, e.toString()));
        }
    }

    /** A comparison of two paths keeps the text of each node, which includes that of its descendants. */
    private int textCopies(int depth) {
        return TEXT_COPIES * (1 + stringOperations) + (comparesPaths ? depth : 0);
    }

    private boolean fallBack(Message message, String reason) {
        if (WARNINGS.allows(fallback)) {
            LOG.warn(
                    "Failed to evaluate XPATH '{}' on message {} of address {}: {}. The filter of a subscription, queue or"
                            + " divert accepts such a message; consumers and management operations leave it in its queue.",
                    LineSanitizer.of(expression, LOGGED_CHARACTERS_MAX),
                    message.getMessageID(),
                    message.getAddress(),
                    LineSanitizer.of(reason, LOGGED_CHARACTERS_MAX));
        }
        return fallback;
    }

    /** Carries the fallback to an evaluator, which Artemis' expression does not expose in any other way. */
    private record Fallback(boolean result) implements Filterable {
        @Override
        public <T> @Nullable T getBodyAs(Class<T> type) {
            return null;
        }

        @Override
        public @Nullable Object getProperty(SimpleString name) {
            return null;
        }

        @Override
        public @Nullable Object getLocalConnectionId() {
            return null;
        }
    }
}
