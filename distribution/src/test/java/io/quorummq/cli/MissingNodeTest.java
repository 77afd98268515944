/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.queue.QueueCommand;
import io.quorummq.cmqclient.FakeCmqServer;
import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.Port;
import io.quorummq.config.PortSettings;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests CLI commands for an instance whose node has not published its endpoint, because it is down or still starting.
 */
@Timeout(30)
final class MissingNodeTest {
    private static final Map<String, String> SECRETS = Map.of(
            "QUORUMMQ_SECRET_ID",
            FakeCmqServer.CREDENTIAL.secretId(),
            "QUORUMMQ_SECRET_KEY",
            FakeCmqServer.CREDENTIAL.secretKey());

    private final StringWriter err = new StringWriter();

    @TempDir
    private Path directory = Path.of("");

    @Test
    void usesConfiguredPortOfInstance() throws IOException {
        try (var server = FakeCmqServer.answering(
                "{\"code\":0,\"message\":\"\",\"requestId\":\"17\",\"totalCount\":0,\"queueList\":[]}")) {
            var home = home(server.endpoint().getPort());

            assertThat(list(home)).as(err.toString()).isZero();
        }
    }

    @Test
    void explainsHowToStartNodeWhenUnreachable() throws IOException {
        var home = home(1);
        assertThat(list(home)).isEqualTo(1);
        assertThat(err.toString().lines())
                .singleElement()
                .asString()
                .contains("http://127.0.0.1:1:")
                .endsWith("no node is running in " + home.directory() + ", or it is still starting; to start it: "
                        + home.launcher() + " run");

        Files.writeString(home.cmqEndpoint(), "http://127.0.0.1:2");
        assertThat(list(home)).isEqualTo(1);
        assertThat(err.toString()).contains("http://127.0.0.1:2:");
    }

    /** For a wildcard address, Java would look up the machine's host name, which may not resolve in a container. */
    @Test
    void usesLoopbackForNodeListeningOnWildcardAddress() throws IOException {
        var home = home(1);
        Files.writeString(home.cmqEndpoint(), "http://0.0.0.0:2");

        assertThat(list(home)).isEqualTo(1);
        assertThat(err.toString()).contains("http://127.0.0.1:2:");
    }

    @Test
    void doesNotFallBackToDefaultPortWhenInstanceUsesDynamicPort() {
        assertThat(list(home(0))).isEqualTo(1);
        assertThat(err.toString()).contains("no node is running in ").doesNotContain(":8080");
    }

    private int list(InstanceDirectory home) {
        var commands = new CmqCommandSupport(SECRETS, directory, InstantSource.system(), new Random(1));
        return RootCommand.parser(new QueueCommand(commands), "")
                .setErr(new PrintWriter(err, true))
                .setOut(new PrintWriter(new StringWriter()))
                .execute("list", "--home", home.directory().toString());
    }

    private InstanceDirectory home(int cmqPort) {
        var installation =
                new InstallationDirectory(Path.of("..").toAbsolutePath().normalize());
        return new ClusterInitializer(
                        installation,
                        new InitialCredentialProvider(SECRETS, new SecureRandom()),
                        InstantSource.system())
                .createSingleNode(
                        directory.resolve("home"),
                        ClusterPlan.singleNode(new PortSettings(0, Map.of(Port.CMQ, cmqPort)), false));
    }
}
