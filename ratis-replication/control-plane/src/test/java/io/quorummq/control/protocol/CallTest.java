/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.replication.peer.NodeAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the arguments and the response of a command are encoded. */
final class CallTest {
    private static final CommandType<Arguments, Result> COMMAND =
            CommandType.writing("example", Target.NODE, Arguments.class, Result.class, Duration.ofSeconds(1));

    record Arguments(
            String key,
            long count,
            boolean isForced,
            @Nullable NodeAddress address) {}

    record Result(
            String name,
            long count,
            List<String> lines,
            Optional<String> note,
            @Nullable String error) {}

    @Test
    void argumentsAreStringsAndSurviveTheRoundTrip() {
        var arguments = new Arguments("\"k\\", 7, true, new NodeAddress("::1", 7400));

        var received =
                ClusterRequest.parse(Call.of(COMMAND, arguments).request().bytes());

        assertThat(received.arguments())
                .isEqualTo(Map.of("key", "\"k\\", "count", "7", "forced", "true", "address", "[::1]:7400"));
        assertThat(received.argumentsAs(Arguments.class)).isEqualTo(arguments);
        assertThat(received).hasToString("ClusterRequest[example]");
    }

    @Test
    void flagIsSetByItsPresenceAlone() {
        var request = Call.of(COMMAND, new Arguments("", 0, false, null)).request();

        assertThat(request.arguments()).containsOnlyKeys("key", "count");
        assertThat(request.argumentsAs(Arguments.class)).isEqualTo(new Arguments("", 0, false, null));
        assertThat(request.with("forced", "").argumentsAs(Arguments.class).isForced())
                .isTrue();
    }

    @Test
    void missingOrInvalidArgumentIsRejected() {
        var request = new ClusterRequest("example", Map.of("key", "k"));

        assertThatThrownBy(() -> request.argumentsAs(Arguments.class))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageEndingWith("is missing the argument count");
        assertThatThrownBy(() -> request.with("count", "many").argumentsAs(Arguments.class))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() ->
                        request.with("count", "1").with("address", "host:0").argumentsAs(Arguments.class))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("allowed: 1 to 65535");
    }

    @Test
    void responseMayLackOptionalMembersAndHaveUnknownOnes() {
        var result = COMMAND.decodeResponse("{\"name\":\"a\",\"count\":1,\"later\":[1]}".getBytes(UTF_8));

        assertThat(result).isEqualTo(new Result("a", 1, List.of(), Optional.empty(), null));
        assertThat(COMMAND.encodeResponse(result))
                .asString(UTF_8)
                .isEqualTo("{\"name\":\"a\",\"count\":1,\"lines\":[],\"error\":null}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "[]", "{\"name\":\"a\"}", "{\"count\":1}", "{\"name\":\"a\",\"count\":1}{}"})
    void incompleteResponseIsRejected(String response) {
        assertThatThrownBy(() -> COMMAND.decodeResponse(response.getBytes(UTF_8)))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
