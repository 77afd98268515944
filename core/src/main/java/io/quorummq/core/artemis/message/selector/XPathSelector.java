/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.message.convert.BodySections;
import io.quorummq.core.artemis.message.convert.StoredBody;
import io.quorummq.core.memory.ConversionMemory;
import java.io.StringReader;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.protocol.amqp.broker.AMQPStandardMessage;
import org.apache.activemq.artemis.selector.filter.FilterException;
import org.apache.activemq.artemis.selector.filter.Filterable;
import org.apache.activemq.artemis.selector.filter.JAXPXPathEvaluator;
import org.apache.activemq.artemis.selector.filter.XPathExpression;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.xml.sax.InputSource;
import org.xml.sax.helpers.DefaultHandler;

/**
 * Evaluates an {@code XPATH} selector on an untrusted body. By default, Artemis lets the body include local files and
 * URLs as external entities, and holds one lock for all selectors.
 */
public final class XPathSelector extends JAXPXPathEvaluator {
    private static final int ELEMENT_DEPTH_MAX = 500;
    private static final int ENTITY_CHARACTERS_MAX = 1_000_000;

    /** The heap for one character while a document is decompressed, parsed and searched. Java stores Latin-1 in half the space. */
    private static final int LATIN_CHARACTER_BYTES = 8;

    private static final int CHARACTER_BYTES = 12;
    private static final int NODE_BYTES = 64;

    private XPathSelector(String expression) {
        super(LeadingDescents.of(expression).rewritten(), newParser());
    }

    /** Must be called before the first selector is parsed. */
    public static void install() {
        XPathExpression.XPATH_EVALUATOR_FACTORY =
                expression -> ManagementFilters.evaluatorOf(expression).orElseGet(() -> new XPathSelector(expression));
    }

    private static DocumentBuilder newParser() {
        var factory = DocumentBuilderFactory.newDefaultNSInstance();
        factory.setIgnoringComments(true);
        factory.setIgnoringElementContentWhitespace(true);
        factory.setAttribute("jdk.xml.maxElementDepth", ELEMENT_DEPTH_MAX);
        factory.setAttribute("jdk.xml.totalEntitySizeLimit", ENTITY_CHARACTERS_MAX);
        try {
            var parser = factory.newDocumentBuilder();
            parser.setEntityResolver((publicId, systemId) -> new InputSource(new StringReader("")));
            // The default handler prints each error.
            parser.setErrorHandler(new DefaultHandler());
            return parser;
        } catch (ParserConfigurationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Artemis would decode an AMQP body without checking it first. */
    @Override
    public boolean evaluate(Filterable message) throws FilterException {
        var filtered =
                ArtemisFields.FILTERED_MESSAGE.existsIn(message) ? ArtemisFields.FILTERED_MESSAGE.get(message) : null;
        if (filtered instanceof ICoreMessage core && !core.isLargeMessage()) {
            return evaluateCore(core);
        }
        if (!(filtered instanceof AMQPStandardMessage amqp)) {
            return super.evaluate(message);
        }
        try {
            var sections = BodySections.of(amqp);
            return !sections.isEmpty()
                    && sections.get(0) instanceof AmqpValue value
                    && value.getValue() instanceof String text
                    && evaluate(text);
        } catch (RuntimeException undecodable) {
            return false;
        }
    }

    /** A small compressed body can hold a document of any size. One that is too large never matches, like a large message. */
    private boolean evaluateCore(ICoreMessage message) {
        var memory = ConversionMemory.ofThisProcess();
        var characters = StoredBody.unreadBytes(message) / Character.BYTES;
        var bytesMax = 2 * memory.bytesMax();
        var worstCase = characters * (CHARACTER_BYTES + NODE_BYTES);
        return characters * LATIN_CHARACTER_BYTES <= bytesMax
                && memory.compute(Math.min(worstCase, bytesMax), () -> {
                    var text = message.getStringBody();
                    return text != null && (worstCase <= bytesMax || heapBytesOf(text) <= bytesMax) && evaluate(text);
                });
    }

    private static long heapBytesOf(String document) {
        var nodes = 0L;
        var isLatin = true;
        for (var i = 1; i < document.length(); i++) {
            var character = document.charAt(i);
            // A character reference can stand for any character.
            isLatin &= character <= 0xff && !document.startsWith("&#", i);
            if (character == '<' || character == '=' || character == '&') {
                nodes += document.charAt(i - 1) == '>' ? 1 : 2; // A text or a value is a node too.
            }
        }
        return (long) document.length() * (isLatin ? LATIN_CHARACTER_BYTES : CHARACTER_BYTES) + nodes * NODE_BYTES;
    }
}
