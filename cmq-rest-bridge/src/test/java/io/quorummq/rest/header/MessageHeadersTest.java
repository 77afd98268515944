/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.header;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.CmqException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MessageHeadersTest {
    private static final String AWKWARD = " 50% \"é\"+\r\nX: y\u0000\u007f";

    @Test
    void anyTextBecomesPrintableAsciiAndIsRestored() {
        var members = Map.of(
                "correlationId",
                AWKWARD,
                "contentType",
                AWKWARD,
                "priority",
                7,
                "properties",
                Map.of(AWKWARD, 1L),
                "propertyTypes",
                Map.of(AWKWARD, "long"));

        var headers = MessageHeaders.of(members, 4096);

        assertThat(headers.values()).allMatch(value -> value.matches("[ -~]+"));
        assertThat(headers)
                .containsEntry("QMQ-Correlation-Id", "%2050%25%20%22%C3%A9%22+%0D%0AX:%20y%00%7F")
                .doesNotContainKeys("Content-Type", "QMQ-Omitted");
        var name = "{\" 50% \\\"\\u00E9\\\"+\\r\\nX: y\\u0000\\u007F\":";
        assertThat(parameters(headers))
                .isEqualTo(Map.of(
                        "correlationId",
                        AWKWARD,
                        "contentType",
                        AWKWARD,
                        "priority",
                        "7",
                        "properties",
                        name + "1}",
                        "propertyTypes",
                        name + "\"long\"}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"application/ld+json", "text/plain; charset=UTF-8", "multipart/mixed;boundary=\"a b\""})
    void mediaTypeIsNotEncoded(String type) {
        var headers = MessageHeaders.of(Map.of("contentType", type), 4096);

        assertThat(headers).isEqualTo(Map.of("Content-Type", type));
        assertThat(parameters(headers)).isEqualTo(Map.of("contentType", type));
    }

    @Test
    void valuesThatDoNotFitAreOmittedAndListed() {
        var members = Map.of(
                "correlationId",
                "é".repeat(100),
                "msgType",
                "order",
                "properties",
                new TreeMap<>(Map.of("a", "AAAA".repeat(100), "b", 2)),
                "propertyTypes",
                Map.of("a", "binary", "b", "byte"));

        assertThat(MessageHeaders.of(members, 200))
                .isEqualTo(Map.of(
                        "QMQ-Type", "order",
                        "QMQ-Properties", "{\"b\":2}",
                        "QMQ-Property-Types", "{\"b\":\"byte\"}",
                        "QMQ-Omitted", "correlationId,properties"));
    }

    @Test
    void manySmallPropertiesStayWithinLimit() {
        var properties = new TreeMap<String, Object>();
        var types = new TreeMap<String, Object>();
        for (var i = 0; i < 1000; i++) {
            properties.put("é" + i, i);
            types.put("é" + i, "long");
        }

        var headers = MessageHeaders.of(Map.of("properties", properties, "propertyTypes", types), 1000);

        assertThat(headers.remove("QMQ-Omitted")).isEqualTo("properties");
        assertThat(headers.entrySet().stream()
                        .mapToInt(header -> (header.getKey() + ": " + header.getValue() + "\r\n").length())
                        .sum())
                .isBetween(900, 1000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"50%", "%4", "%zz", "%FF"})
    void incorrectEncodingIsRejected(String value) {
        assertThatThrownBy(() -> parameters(Map.of("QMQ-Type", value)))
                .isInstanceOf(CmqException.class)
                .hasMessageContaining("QMQ-Type");
    }

    @Test
    void repeatedHeaderIsRejected() {
        assertThatThrownBy(() -> MessageHeaders.parameters(name -> List.of("a", "b")))
                .isInstanceOf(CmqException.class);
    }

    private static Map<String, String> parameters(Map<String, String> headers) {
        return MessageHeaders.parameters(
                name -> Stream.ofNullable(headers.get(name)).toList());
    }
}
