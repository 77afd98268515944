/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.testing.LongGroup;
import io.quorummq.testing.TestSeed;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import javax.xml.xpath.XPathFactory;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.impl.FilterImpl;
import org.apache.activemq.artemis.core.message.impl.CoreMessage;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.xml.sax.InputSource;

@Timeout(60)
@LongGroup.Seeds
final class XPathSelectorTest {
    @BeforeAll
    static void install() {
        XPathSelector.install();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            /order/item[@href = 'http://a/..']/price       ; 2
            /a/*/b[c/d = 1.5 and child::e/f]/p:*/text()    ; 2
            //a | //b | //c or //d                         ; 3
            /order[.//a or .//b or (.//c and .//d)]        ; 3
            //order[.//sku = 'a' and .//qty > 1]//price    ; 4
            /order/item[price > /order/min and x < /a/b]   ; 4
            //item[../../@a = 1 and ../@b = 2]             ; 5
            //item[last()]                                 ; 5
            //Envelope//Body//order//item                  ; 3
            //order//item[last()]                          ; 5
            //*//*//*//*                                   ; 6
            /a/descendant :: b                             ; 3
            (//*//*//* | a)//*                             ; 6
            /r/*/following::*/preceding-sibling::*         ; 6
            //a[count(//a[count(//a) > 0]) > 0]            ; 7
            /r/a[1*/r/a[x or/r/a]]                         ; 6
            /r/a[not(last() = 0)][last() > 0][last() = 0]  ; 8
            /r/a[id('x')/a[id ('x')/b]]                    ; 6
            /r/a[current()/r]                              ; 102
            system-property('user.home') = '/root'         ; 102
            """)
    void costGrowsWithEachStepThatMultipliesTheWork(String expression, int cost) {
        var literal = "'" + expression.replace("'", "''") + "'";

        assertThat(XPathCost.of("a = '//*//*//*//*' OR xpath /* ' */ " + literal))
                .isEqualTo(cost);
    }

    @Test
    void longLiteralsAddToTheCost() {
        assertThat(XPathCost.of("XPATH 'contains(\"" + "a".repeat(40_000) + "\", .)'"))
                .isEqualTo(82);
    }

    @Test
    void leadingDescentsAreCheapForADeepBody() throws Exception {
        var body = "<x/>".repeat(10_000);
        for (var name : List.of("order", "Body", "Envelope")) {
            body = ("<" + name + ">").repeat(160) + body + ("</" + name + ">").repeat(160);
        }

        assertThat(matches("//Envelope//Body//order//item", body)).isFalse();
        assertThat(matches("//Envelope//Body//order//x", body)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "//a//b",
                "//a//a//a",
                "//a//b//c//a",
                "//b//a//b//c/a",
                "//a//b[last()]",
                "//a//b//c[2]",
                "//a//b//@n",
                "//a//b//..",
                "//c//a | /r/b",
                "//a//b//c//a//b//c//a//b"
            })
    void leadingDescentsSelectTheSameNodes(String path) throws Exception {
        var random = new Random(TestSeed.get());
        var xpath = XPathFactory.newDefaultInstance().newXPath();
        for (var i = 0; i < 10; i++) {
            var body = "<r>" + elements(random, 8) + "</r>";
            var comparison = "count(%s) = count(%s)"
                    .formatted(path, LeadingDescents.of(path).rewritten());

            assertThat(xpath.evaluate(comparison, new InputSource(new StringReader(body))))
                    .as(body)
                    .isEqualTo("true");
        }
    }

    private static String elements(Random random, int depth) {
        var text = new StringBuilder();
        for (var left = depth == 0 ? 0 : 1 + random.nextInt(2); left > 0; left--) {
            var name = "abc".charAt(random.nextInt(3));
            text.append("<%s n='1'>%s</%s>".formatted(name, elements(random, depth - 1), name));
        }
        return text.toString();
    }

    @Test
    void largeBodyMatches() throws Exception {
        assertThat(matches("//a[. = 2]", "<r>" + "<a>1</a>".repeat(10_000) + "<a>2</a></r>"))
                .isTrue();
    }

    @Test
    void bodyCannotIncludeAFile(@TempDir Path directory) throws Exception {
        var secret = Files.writeString(directory.resolve("secret"), "key").toUri();
        var body = "<!DOCTYPE r [<!ENTITY own 'text'><!ENTITY file SYSTEM '" + secret + "'>]><r>&own;&file;</r>";

        assertThat(matches("/r[contains(., 'key')]", body)).isFalse();
        assertThat(matches("/r[. = 'text']", body)).isTrue();
    }

    @Test
    void bodyWithManyAttributesOrEntitiesIsEvaluated() throws Exception {
        var attributes =
                IntStream.range(0, 1_000).mapToObj(i -> " a" + i + "='1'").collect(joining());
        var declared = "<!DOCTYPE r [<!ENTITY e '<a/><a/><a/>'>]><r>" + "&e;".repeat(50_000) + "</r>";

        assertThat(matches("/r[@a999]", "<r" + attributes + "/>")).isTrue();
        assertThat(matches("/r", "<r>" + "&lt;".repeat(200_000) + "</r>")).isTrue();
        assertThat(matches("/r/a", declared)).isTrue();
    }

    @Test
    void deepOrExpandingBodyDoesNotMatch() throws Exception {
        var entities = "<!DOCTYPE r [<!ENTITY e '" + "x".repeat(10_000) + "'>]><r>" + "&e;".repeat(4_000) + "</r>";

        assertThat(matches("/r", entities)).isFalse();
        assertThat(matches("/r[. = '']", "<r>".repeat(14_000) + "</r>".repeat(14_000)))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            XPATH '/r'                       | true  | false
            NOT XPATH '/r'                   | true  | false
            (XPATH '/r') = FALSE             | true  | false
            NOT (XPATH '/r' OR XPATH '/s')   | true  | false
            XPATH '/r' AND color IS NOT NULL | false | false
            XPATH '/r' OR color IS NULL      | true  | true
            """)
    void bodyBeyondALimitIsRoutedButNotSelected(String selector, boolean isRouted, boolean isSelected)
            throws Exception {
        var message = text("<r>".repeat(501) + "</r>".repeat(501));
        var filter = FilterImpl.createFilter(selector);

        FilterCorrector.applyToRoute(filter);
        assertThat(filter.match(message)).isEqualTo(isRouted);
        FilterCorrector.applyTo(filter);
        assertThat(filter.match(message)).isEqualTo(isSelected);
    }

    @Test
    void defaultAttributesCountTowardTheMemoryLimit() {
        var body = "<!DOCTYPE r [<!ATTLIST a b CDATA '" + "x".repeat(1_000) + "'>]><r>" + "<a/>".repeat(1_000) + "</r>";

        assertThatThrownBy(() -> new LimitedXmlParser(1 << 20, depth -> 1).parse(new StringReader(body)))
                .isInstanceOf(LimitedXmlParser.TooLargeException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/r[count(text()) = 1][text() = 'a&bc']",
                "id('k')[namespace-uri() = 'urn:p'][local-name() = 'e']",
                "/r[count(@*) = 1][@n = 1]/namespace::p",
                "/r/processing-instruction('go')[. = 'on']"
            })
    void treeHasEveryKindOfNode(String expression) throws Exception {
        var body = "<!DOCTYPE r [<!ATTLIST p:e i ID #IMPLIED>]>"
                + "<r xmlns:p='urn:p' n='1'>a&amp;<![CDATA[b]]><!-- -->c<p:e i='k'/><?go on?></r>";

        assertThat(matches(expression, body)).isTrue();
    }

    private static Message text(String body) {
        var message = new CoreMessage().initBuffer(body.length()).setType(Message.TEXT_TYPE);
        message.getBodyBuffer().writeNullableSimpleString(SimpleString.of(body));
        return message;
    }

    private static boolean matches(String expression, String body) throws Exception {
        return FilterImpl.createFilter("XPATH '" + expression.replace("'", "''") + "'")
                .match(text(body));
    }
}
