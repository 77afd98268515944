/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.PortSettings;
import io.quorummq.control.protocol.Call;
import io.quorummq.control.protocol.ClusterRequest;
import io.quorummq.control.protocol.CommandType;
import io.quorummq.control.protocol.JsonCodec;
import io.quorummq.control.protocol.Target;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Tests that a node has every command of the newest release, with the same target, arguments and response. */
final class ReleasedCommandsTest {
    /** Release 0.5.0 takes these for false if they are missing. They served the automatic spreading of tenants. */
    private static final Set<String> REMOVED = Set.of("maySpread", "keptWhole");

    private static Node node;

    @BeforeAll
    static void assemble(@TempDir Path directory) {
        var random = new SecureRandom();
        var plan = ClusterPlan.onThisMachine(2, PortSettings.USUAL, true);
        var homes = new ClusterInitializer(
                        new InstallationDirectory(Path.of("..").toAbsolutePath().normalize()),
                        new InitialCredentialProvider(Map.of(), random),
                        InstantSource.system())
                .create(directory.resolve("cluster"), plan);
        // The node is never started, so it opens no port.
        node = new Node(homes.get(0), InstantSource.system(), random);
    }

    @AfterAll
    static void close() {
        node.close();
    }

    @ParameterizedTest
    @CsvFileSource(resources = "/old-release-files/0.5.0/node-commands.txt", delimiter = '|')
    void commandIsReadAndWrittenAsReleased(String name, Target target, String required, String optional) {
        var type = node.assembly().services().handlerOf(name).orElseThrow().type();
        var shortest = with(new ClusterRequest(name, Map.of()), required);
        var longest = with(shortest, optional);

        assertThat(type.target()).isEqualTo(target);
        assertThat(resend(type, shortest)).isEqualTo(shortest);
        assertThat(resend(type, longest)).isEqualTo(with(shortest, withoutRemoved(optional)));
    }

    @ParameterizedTest
    @CsvFileSource(resources = "/old-release-files/0.5.0/command-responses.txt", delimiter = '|', quoteCharacter = '`')
    void responseIsReadAndWrittenAsReleased(String name, String released) {
        var type = node.assembly().services().handlerOf(name).orElseThrow().type();

        var written = JsonCodec.bytes(JsonCodec.parse(released, type.response()));

        assertIncludes(name, JsonCodec.parse(written, Object.class), JsonCodec.parse(released, Object.class));
    }

    /** Compares JSON values. An object may have gained members, because a released version ignores them. */
    private static void assertIncludes(String path, @Nullable Object written, @Nullable Object released) {
        if (released instanceof Map<?, ?> expected && written instanceof Map<?, ?> actual) {
            expected.forEach((member, value) -> {
                if (!REMOVED.contains(member)) {
                    assertIncludes(path + "." + member, actual.get(member), value);
                }
            });
        } else if (released instanceof List<?> expected && written instanceof List<?> actual) {
            assertThat(actual).as(path).hasSameSizeAs(expected);
            for (var i = 0; i < expected.size(); i++) {
                assertIncludes(path + "[" + i + "]", actual.get(i), expected.get(i));
            }
        } else {
            assertThat(written).as(path).isEqualTo(released);
        }
    }

    private static @Nullable String withoutRemoved(@Nullable String arguments) {
        return arguments == null ? null : arguments.replaceAll(" (" + String.join("|", REMOVED) + ")=true", "");
    }

    /** An argument without a value in the table has its name as its value. */
    private static ClusterRequest with(ClusterRequest request, String arguments) {
        var extended = request;
        for (var argument : arguments == null ? new String[0] : arguments.split(" ")) {
            var parts = argument.split("=");
            extended = extended.with(parts[0], parts[parts.length - 1]);
        }
        return extended;
    }

    private static <Q extends Record> ClusterRequest resend(CommandType<Q, ?> type, ClusterRequest request) {
        return Call.of(type, request.argumentsAs(type.request())).request();
    }
}
