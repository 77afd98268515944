/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.plugin.AddressSyntax;
import io.quorummq.plugin.MessageRejectedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the keys, the results and the cost of schema validation. JSON is written with single quotes. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class JsonSchemaPolicyTest {
    private static final String VALID = "valid";

    @TempDir
    Path home;

    private final JsonSchemaPolicy policy = new JsonSchemaPolicy();
    private final Map<String, String> settings = new LinkedHashMap<>();
    private AddressSyntax syntax = AddressSyntax.DEFAULT;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            orders      | orders                    | Orders orders.eu
            orders.*    | orders.eu                 | orders orders.eu.x
            '#.created' | created a.b.created       | recreated a.created.b
            a.#.z       | a.z a.b.c.z               | az a.bz
            *.eu.#      | a.eu a.eu.b.c             | eu a.europe
            acme.#      | acme.a acme.a.b           | acme acmes
            acme#       | acme acmes acme.a         | acm
            $a(*.b#     | $a(1.b $a(1.bc.d $a(*.b   | $a(.b
            """)
    void keyMatchesAndCountsItsAddresses(String key, String matched, String others) throws IOException {
        var context = configure("false", key);

        assertThat(matched.split(" ")).noneMatch(address -> send(address, "1").equals(VALID));
        assertThat(others.split(" ")).allMatch(address -> send(address, "1").equals(VALID));
        assertThat(context.calls()).isEqualTo(Map.of(key, (long) matched.split(" ").length));
    }

    @Test
    void keysUseTheConfiguredWildcards() throws IOException {
        syntax = new AddressSyntax('/', '+', '>');

        assertThat(configure("false", "a/+/>", "b.#").warnings()).isEmpty();
        assertThat(List.of(send("a/b.c/d/e", "1"), send("b.c", "1"))).doesNotContain(VALID);
        assertThat(send("a", "1")).isEqualTo(VALID);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            'payments '    | space
            la,lb          | not a list
            a::b           | without a queue
            sensors/#      | between its words
            a.>            | wildcards are
            quorummq.cpu   | reserved
            invoices.#     | does not match the address 'invoices'
            a#&a.*         | never applies
            *.*&a.b        | never applies
            """)
    void doubtfulKeyIsReported(String keys, String warning) throws IOException {
        assertThat(configure("true", keys.split("&")).warnings())
                .singleElement()
                .asString()
                .contains(warning);
    }

    @Test
    void soundKeysCauseNoWarningUntilAnAddressDiffersInCase() throws IOException {
        var context = configure("true", "a", "a.*", "a.#", "b.*.#", "#.z", "Upper");
        assertThat(context.warnings()).isEmpty();

        send("upper", "1");
        send("upper", "1");

        assertThat(context.warnings()).singleElement().asString().contains("'upper'", "'Upper'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            'multipleOf': 0.01                  ; 1e999999999           ; 1234567890123456.001
            'multipleOf': 3                     ; 9007199254740993      ; 3e-999999999
            'type': 'integer', 'maximum': 5     ; -1e999999999          ; 1e400
            'exclusiveMinimum': 0               ; 1e-400                ; -1e99999999999
            'required': ['a']                   ; {'a': 1e99999999999}  ; {'a': 1} 2
            'exclusiveMinimum': 0, 'maximum': 1 ; 1.5E-99999999999      ; 0e+99999999999
            'uniqueItems': true                 ; [100e2147483647, 1]   ; [0e99999999999, 0]
            'format': 'regex'                   ; '(?i)a*'              ; '*a'
            'uniqueItems': true                 ; [1, '1', [1], [[]]]   ; [{'a': 1, 'b': 2}, {'b': 2, 'a': 1.0}]
            'enum': [{'a': 10}]                 ; {'a': 1e1}            ; {'a': 10.00000000000000001}
            'maxLength': 1e40, 'minLength': 1   ; 'a'                   ; ''
            'pattern': '^[^[\\\\]]*$'           ; 'ab'                  ; 'a[b'
            'pattern': '^(?<a_b>[^])\\\\k<a_b>' ; 'aa'                  ; 'ab'
            'pattern': '^[\\\\p{Letter}]{$'     ; 'a{'                  ; '1{'
            'pattern': '(?i)^(?=.*b)(a)\\\\1'   ; 'AAB'                 ; 'AA'
            'format': 'email'                   ; 'a@example.internal'  ; 'a@example..internal'
            'format': 'date-time'               ; '2026-01-01T00:00:00.1234567891-00:00' ; '2026-02-30T00:00:00-00:00'
            'items': {'anyOf': [{'properties': {'a': {'const': 1}}}, true], 'unevaluatedProperties': false} ; [{'a': 1}] ; [{'a': 1}, {'a': 2}]
            """)
    void resultIsExact(String keywords, String valid, String invalid) throws IOException {
        assertThat(configure("{" + keywords + "}", "#").warnings()).isEmpty();

        assertThat(send(valid)).isEqualTo(VALID);
        assertThat(send(invalid)).isNotEqualTo(VALID).doesNotContain("expensive");
    }

    @Test
    void formatsCanBeTurnedOff() throws IOException {
        settings.put("quorummq.enforce-formats", "false");
        configure("{'format': 'email'}", "#");

        assertThat(send("'a'")).isEqualTo(VALID);
    }

    @Test
    void emptyBodyIsAcceptedOnRequest() throws IOException {
        settings.put("quorummq.allow-empty", "true");
        configure("{'type': 'object'}", "#");

        assertThat(send("")).isEqualTo(VALID);
        assertThat(send(" ")).isNotEqualTo(VALID);
    }

    @Test
    void urlAsIdFindsTheFileBesideItAndFindingsNameTheirLines() throws IOException {
        write("id.json", "{\n'minumum': 1,\n'format': 'datetime',\n'maximum': 5, 'x-own': 1}");
        var context = configure("{'$id': 'schemas://shop/v1/order', 'properties': {'id': {'$ref': 'id.json'}}}", "#");

        assertThat(context.warnings())
                .satisfiesExactly(
                        first -> assertThat(first).contains("id.json line 2", "minumum"),
                        second -> assertThat(second).contains("id.json line 3", "datetime"));
        assertThat(send("{'id': 6}")).isEqualTo("/id: must have a maximum value of 5 (id.json line 4)");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'type': 'text'",
                "'pattern': '('",
                "'$ref': 'missing.json'",
                "'$ref': '#/no'",
                "'minimum': 'a'",
                "'a' 1"
            })
    void mistakeNamesItsLine(String keyword) {
        assertThatThrownBy(() -> configure("{\n'items': {\n" + keyword + "\n}}", "#"))
                .hasMessageContaining("order.json line 3: ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
            'pattern': '^.+@.+\\\\..+\\\\S$'       ; @. ; 1000   ; does not match
            'pattern': '^(?=a)(\\\\w|\\\\s)*$'     ; ab ; 50000  ; valid
            'pattern': '.*a.*a.*b| $'              ; aa ; 1000   ; valid
            'format': 'email'                      ; a@ ; 200000 ; does not match
            'format': 'regex'                      ; aa ; 300000 ; valid
            'format': 'utc-millisec'               ; 11 ; 100000 ; does not match
            """)
    void backtrackingTextGetsItsResult(String keyword, String unit, int times, String result) throws IOException {
        configure("{" + keyword + "}", "#");

        assertThat(send("'" + unit.repeat(times) + " '")).contains(result).doesNotContain("expensive");
    }

    @Test
    void alternativeEndsAtItsFirstError() throws IOException {
        configure("{'not': {'propertyNames': {'const': '" + "a".repeat(100_000) + "'}}}", "#");

        assertThat(send(IntStream.range(0, 50_000)
                        .mapToObj(i -> "'" + i + "': 0")
                        .collect(Collectors.joining(",", "{", "}"))))
                .isEqualTo(VALID);
    }

    @Test
    void regexThatCompilesInQuadraticTimeIsRejected() throws IOException {
        configure("{'format': 'regex'}", "#");

        assertThat(send("'" + "(?<=a)".repeat(100_000) + "'")).contains("too expensive");
    }

    @Test
    void shortValuesTakeLessOfTheHeapLimit() throws IOException {
        configure("true", "#");

        assertThat(send("[" + "0,".repeat(ExactJson.TOKENS_MAX) + "0]")).isEqualTo(VALID);
        assertThat(send("[" + "'',".repeat(ExactJson.TOKENS_MAX) + "0]")).contains("a quarter of the heap");
    }

    @Test
    void equalHashCodesAreCheap() throws IOException {
        configure("{'uniqueItems': true}", "#");
        var items = IntStream.range(1 << 15, 1 << 16)
                .mapToObj(
                        i -> "'" + Integer.toBinaryString(i).replace("0", "Aa").replace("1", "BB") + "'");

        assertThat(send(items.toList().toString())).isEqualTo(VALID);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'items': {'allOf': [{'$ref': '#'}, {'$ref': '#'}]}, 'unevaluatedItems': false}",
                "{'type': 'array', 'items': {'anyOf': [{'$ref': '#'}, {'$ref': '#'}]}}",
                "{'items': {'$ref': '#'}, 'not': {'type': 'string', 'pattern': '(a*)a*a*a*a*\\\\1b'}}",
                "{'$ref': '#'}"
            })
    void endlessValidationRejectsTheMessage(String schema) throws IOException {
        settings.put("quorummq.cpu-millis", "50");
        configure(schema, "#");

        assertThat(send("[".repeat(60) + "'" + "a".repeat(1000) + "'" + "]".repeat(60)))
                .startsWith("the body is too expensive to validate");
    }

    private FakePluginContext configure(String schema, String... keys) throws IOException {
        write("order.json", schema);
        Stream.of(keys).forEach(key -> settings.put(key, "order.json"));
        var context = new FakePluginContext(home, settings, syntax);
        policy.configure(context);
        return context;
    }

    private void write(String file, String json) throws IOException {
        Files.writeString(home.resolve(file), json.replace('\'', '"'));
    }

    private String send(String body) {
        return send("orders", body);
    }

    private String send(String address, String body) {
        try {
            policy.check(BundledPluginsTest.message(address, body.replace('\'', '"')));
            return VALID;
        } catch (MessageRejectedException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
