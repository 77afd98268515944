/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.selector;

import io.quorummq.core.artemis.extension.PrivateField;
import io.quorummq.core.artemis.protocol.convert.BodySections;
import java.io.IOException;
import java.io.StringReader;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.Iterator;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.activemq.artemis.selector.filter.FilterException;
import org.apache.activemq.artemis.selector.filter.Filterable;
import org.apache.activemq.artemis.selector.filter.XPathExpression;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.jaxen.BaseXPath;
import org.jaxen.FunctionContext;
import org.jaxen.JaxenException;
import org.jaxen.Navigator;
import org.jaxen.XPathFunctionContext;
import org.jaxen.dom.DocumentNavigator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/**
 * Evaluates an {@code XPATH} selector with work that is proportional to the size of the body. Artemis' own evaluator has
 * no limit, holds one lock for all queues, and lets a body include local files and URLs as external entities.
 */
public final class BoundedXPath implements XPathExpression.XPathEvaluator {
    private static final Logger LOG = LoggerFactory.getLogger(BoundedXPath.class);

    /** A step visits one node or reads one character. */
    private static final long STEPS_PER_CHARACTER = 100;

    private static final long STEPS_MIN = 100_000;
    private static final int ELEMENT_DEPTH_MAX = 500;
    private static final int ENTITY_CHARACTERS_MAX = 100_000;

    private static final Class<?> FILTERABLE = Stream.of(FilterImpl.class.getDeclaredClasses())
            .filter(nested -> nested.getSimpleName().equals("FilterableServerMessage"))
            .findAny()
            .orElseThrow();
    private static final Field MESSAGE = PrivateField.writable(FILTERABLE, "message");

    /** Omits Jaxen's extensions, one of which loads documents. */
    private static final FunctionContext FUNCTIONS = new XPathFunctionContext(false);

    private final String expression;
    private final DocumentBuilder parser;
    private final BaseXPath compiled;
    private long stepsLeft;
    private boolean hasWarned;

    private BoundedXPath(String expression) {
        this.expression = expression;
        try {
            // The JDK decides what is valid, as in Artemis. It also limits the nesting of the expression.
            XPathFactory.newDefaultInstance().newXPath().compile(expression);
            compiled = new BaseXPath(expression, metered(Navigator.class, DocumentNavigator.getInstance()));
            compiled.setFunctionContext(FUNCTIONS);
            parser = newParser();
        } catch (XPathExpressionException | JaxenException | ParserConfigurationException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** Must be called before the first selector is parsed, because Artemis caches them. */
    public static void install() {
        XPathExpression.XPATH_EVALUATOR_FACTORY = BoundedXPath::new;
    }

    private static DocumentBuilder newParser() throws ParserConfigurationException {
        var factory = DocumentBuilderFactory.newDefaultNSInstance();
        factory.setIgnoringComments(true);
        factory.setIgnoringElementContentWhitespace(true);
        factory.setCoalescing(true);
        factory.setAttribute("jdk.xml.maxElementDepth", ELEMENT_DEPTH_MAX);
        factory.setAttribute("jdk.xml.totalEntitySizeLimit", ENTITY_CHARACTERS_MAX);
        var parser = factory.newDocumentBuilder();
        parser.setEntityResolver((publicId, systemId) -> new InputSource(new StringReader("")));
        // The default handler prints each error.
        parser.setErrorHandler(new DefaultHandler());
        return parser;
    }

    /** A body that is not XML, or that is too expensive, does not match. */
    @Override
    public synchronized boolean evaluate(Filterable message) throws FilterException {
        try {
            var body = textOf(message);
            if (body == null) {
                return false;
            }
            stepsLeft = STEPS_MIN + STEPS_PER_CHARACTER * body.length();
            return compiled.booleanValueOf(parser.parse(new InputSource(new StringReader(body))));
        } catch (IOException | SAXException | JaxenException | RuntimeException e) {
            if (stepsLeft < 0 && !hasWarned) {
                hasWarned = true;
                LOG.warn(
                        "The selector XPATH '{}' does not match a message because it takes more than {} steps for each"
                                + " character of the body. Further messages are not reported.",
                        expression,
                        STEPS_PER_CHARACTER);
            }
            return false;
        }
    }

    /** Artemis would decode an AMQP body without checking it first. */
    private static @Nullable String textOf(Filterable message) throws FilterException {
        if (FILTERABLE.isInstance(message) && PrivateField.get(MESSAGE, message) instanceof AMQPStandardMessage amqp) {
            var sections = BodySections.of(amqp);
            return !sections.isEmpty()
                            && sections.get(0) instanceof AmqpValue value
                            && value.getValue() instanceof String text
                    ? text
                    : null;
        }
        return message.getBodyAs(String.class);
    }

    /** Charges each call of the navigator and of its iterators, through which Jaxen reads the whole document. */
    private <T> T metered(Class<T> type, Object target) {
        return type.cast(Proxy.newProxyInstance(
                BoundedXPath.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    var result = method.invoke(target, arguments);
                    stepsLeft -= result instanceof String text ? 1 + text.length() : 1;
                    if (stepsLeft < 0) {
                        throw new IllegalStateException("the limit of steps is exceeded");
                    }
                    return result instanceof Iterator<?> nodes ? metered(Iterator.class, nodes) : result;
                }));
    }
}
