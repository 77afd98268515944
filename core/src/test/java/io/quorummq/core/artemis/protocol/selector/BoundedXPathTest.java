/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.selector;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import javax.xml.parsers.DocumentBuilderFactory;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.apache.activemq.artemis.selector.filter.JAXPXPathEvaluator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class BoundedXPathTest {
    private static final String ORDER = """
            <order id='7' xmlns:x='urn:x'><!-- note -->
              <item sku='a'><price>35.5</price>one<![CDATA[ & two]]></item>
              <item sku='b'><price>4</price><x:gift/></item>
              <link href='http://example.com/a'/>
            </order>""";

    @BeforeAll
    static void install() {
        BoundedXPath.install();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/order",
                "/item",
                "//item[@sku='b']/price",
                "//item[price > 35]",
                "//item[price > 36]",
                "/order[@id = 7]//item//price",
                "count(//item) = 2",
                "sum(//price) = 39.5",
                "//gift",
                "//*[local-name() = 'gift']",
                "//item[text() = 'one & two']",
                "//item[last()]/@sku = 'b'",
                "//item[1]/following-sibling::link[starts-with(@href, 'http://')]",
                "//price[../@sku = 'c']",
                "//comment()",
                "//item[not(price = /order/item[1]/price)]",
                "string(/order/@none)",
                "//a | //link"
            })
    void resultEqualsThatOfArtemis(String expression) throws Exception {
        var factory = DocumentBuilderFactory.newDefaultNSInstance();
        factory.setIgnoringComments(true);
        var artemis = new JAXPXPathEvaluator(expression, factory.newDocumentBuilder()) {
            boolean matches() {
                return evaluate(ORDER);
            }
        };

        assertThat(matches(expression, ORDER)).isEqualTo(artemis.matches());
    }

    @Test
    void largeBodyIsSearchedUnlessTheCostExplodes() throws Exception {
        var body = "<r>" + "<a>1</a>".repeat(10_000) + "<a>2</a></r>";

        assertThat(matches("//a[. = 2]", body)).isTrue();
        assertThat(matches("//a[count(//a[count(//a) > 0]) > 0]", body)).isFalse();
    }

    @Test
    void bodyCannotIncludeAFile(@TempDir Path directory) throws Exception {
        var secret = Files.writeString(directory.resolve("secret"), "key").toUri();
        var body = "<!DOCTYPE r [<!ENTITY own 'text'><!ENTITY file SYSTEM '" + secret + "'>]><r>&own;&file;</r>";

        assertThat(matches("/r[contains(., 'key')]", body)).isFalse();
        assertThat(matches("/r[. = 'text']", body)).isTrue();
    }

    @Test
    void deepOrExpandingBodyDoesNotMatch() throws Exception {
        var entities = "<!DOCTYPE r [<!ENTITY e '" + "x".repeat(10_000) + "'>]><r>" + "&e;".repeat(4_000) + "</r>";

        assertThat(matches("/r", entities)).isFalse();
        assertThat(matches("/r[. = '']", "<r>".repeat(14_000) + "</r>".repeat(14_000)))
                .isFalse();
    }

    private static boolean matches(String expression, String body) throws Exception {
        var message = new CoreMessage().initBuffer(body.length()).setType(Message.TEXT_TYPE);
        message.getBodyBuffer().writeNullableSimpleString(SimpleString.of(body));
        return FilterImpl.createFilter("XPATH '" + expression.replace("'", "''") + "'")
                .match(message);
    }
}
