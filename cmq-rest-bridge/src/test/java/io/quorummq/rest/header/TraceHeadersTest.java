/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.header;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TraceHeadersTest {
    private static final String IDS = "-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    private static final String PARENT = "00" + IDS;
    private static final Map<String, String> SEND = Map.of("msgBody", "x");

    @Test
    void headersBecomeParametersOfSend() {
        assertThat(add(SEND, List.of(PARENT), "a=1 , ,b@c=x y", "d=3"))
                .isEqualTo(Map.of("msgBody", "x", "traceparent", PARENT, "tracestate", "a=1,b@c=x y,d=3"));
    }

    @Test
    void laterVersionIsReducedToKnownFields() {
        assertThat(add(SEND, List.of("01" + IDS + "-more"))).containsEntry("traceparent", PARENT);
        assertThat(add(SEND, List.of("01" + IDS.replace("-01", "-ff")))).containsEntry("traceparent", PARENT);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "ff" + IDS,
                PARENT + "-more",
                PARENT + "\n",
                "01" + IDS + "0",
                "00-0AF7651916CD43DD8448EB211C80319C-b7ad6b7169203331-01",
                "00-00000000000000000000000000000000-b7ad6b7169203331-01",
                "00-0af7651916cd43dd8448eb211c80319c-0000000000000000-01"
            })
    void invalidTraceparentIsIgnoredWithItsTracestate(String parent) {
        assertThat(add(SEND, List.of(parent), "a=1")).isEqualTo(SEND);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "a=", "A=1", "a=1=2", "a=é", "a=1\r\nb=2"})
    void invalidTracestateIsIgnoredAlone(String state) {
        assertThat(add(SEND, List.of(PARENT), state)).containsOnlyKeys("msgBody", "traceparent");
    }

    @Test
    void longTracestateLosesLargeEntriesFirstAndThenLastEntries() {
        var entries = IntStream.range(0, 6).mapToObj(i -> "k" + i + "=" + "v".repeat(97));
        var state = "large=" + "v".repeat(200) + "," + entries.collect(Collectors.joining(","));

        assertThat(add(SEND, List.of(PARENT), state).get("tracestate"))
                .startsWith("k0=")
                .hasSize(5 * 100 + 4);
    }

    @Test
    void repeatedTraceparentIsIgnored() {
        assertThat(add(SEND, List.of(PARENT, PARENT))).isEqualTo(SEND);
    }

    @Test
    void otherActionsAndExplicitParametersAreLeftAlone() {
        var receive = Map.of("queueName", "orders");
        var explicit = Map.of("msgBody.1", "x", "traceparent.1", "own");
        var asProperty = Map.of("msgBody", "x", "properties", "{\"traceparent\":\"own\"}");

        assertThat(add(receive, List.of(PARENT))).isEqualTo(receive);
        assertThat(add(explicit, List.of(PARENT), "a=1")).isEqualTo(explicit);
        assertThat(add(asProperty, List.of(PARENT))).isEqualTo(asProperty);
    }

    private static Map<String, String> add(Map<String, String> parameters, List<String> parents, String... states) {
        return TraceHeaders.addTo(parameters, name -> name.equals("traceparent") ? parents : List.of(states));
    }
}
