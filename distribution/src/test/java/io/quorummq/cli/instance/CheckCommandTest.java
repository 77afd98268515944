/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cli.RootCommand;
import io.quorummq.cli.output.CliErrorHandler;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests checking an Artemis instance, migrating it and checking the result, without any change to the original. */
@Isolated("says where the installation is")
final class CheckCommandTest {
    private static final Path FILE =
            Path.of("..", "core", "src", "test", "resources", "artemis-instance", "broker.xml");

    private final StringWriter out = new StringWriter();

    @TempDir
    private Path directory;

    private Path old;

    @BeforeEach
    void makeInstance() throws IOException {
        System.setProperty(
                "quorummq.app", Path.of("..").toAbsolutePath().normalize().toString());
        old = directory.resolve("old");
        Files.createDirectories(old.resolve("etc/parts"));
        Files.createDirectories(old.resolve("lib"));
        Files.copy(FILE, old.resolve("etc/broker.xml"));
        Files.writeString(old.resolve("etc/parts/more.xml"), "<diverts xmlns=\"urn:activemq:core\"/>");
        Files.writeString(old.resolve("etc/artemis-roles.properties"), "amq = admin");
        Files.writeString(old.resolve("etc/login.config"), """
                /* not this one:
                   LDAPLoginModule required */
                activemq {
                    org.apache.activemq.artemis.spi.core.security.jaas.PropertiesLoginModule sufficient
                        org.apache.activemq.jaas.properties.user="artemis-users.properties";
                    org.apache.activemq.artemis.spi.core.security.jaas.GuestLoginModule sufficient
                        org.apache.activemq.jaas.guest.user="guest";
                };
                """);
        Files.writeString(old.resolve("etc/log4j2.properties"), "not for a home");
        Files.writeString(old.resolve("lib/own.jar"), "a jar");
    }

    @AfterEach
    void forget() {
        System.clearProperty("quorummq.app");
    }

    private int run(String... words) {
        var line = RootCommand.commandLine(
                new CheckCommand(), new CreateCommand(InstantSource.system(), new SecureRandom()));
        out.getBuffer().setLength(0);
        return line.setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(out, true))
                .execute(words);
    }

    private static Map<String, String> contents(Path of) throws IOException {
        var contents = new TreeMap<String, String>();
        try (var files = Files.walk(of)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                contents.put(of.relativize(file).toString(), Files.readString(file));
            }
        }
        return contents;
    }

    @Test
    void migratesArtemisInstanceWithoutModifyingIt() throws IOException {
        var before = contents(old);
        assertThat(run("check", old.toString())).as(out.toString()).isZero();
        assertThat(out.toString())
                .contains(
                        "line 12: <journal-type>",
                        "ignore HORNETQ",
                        "login.config line 6: GuestLoginModule",
                        "create --from")
                .doesNotContain("LDAP");

        var cluster = directory.resolve("new");
        assertThat(run("create", cluster.toString(), "--nodes", "3", "--from", old.toString()))
                .as(out.toString())
                .isZero();

        assertThat(out.toString()).contains("n1/bin/quorummq run\n", "n3/bin/quorummq run --port-offset 2\n");
        assertThat(contents(old)).isEqualTo(before);
        for (var node : new String[] {"n1", "n2", "n3"}) {
            assertThat(contents(cluster.resolve(node)))
                    .containsEntry("etc/broker.xml", Files.readString(FILE))
                    .containsEntry("etc/parts/more.xml", before.get("etc/parts/more.xml"))
                    .containsEntry("etc/artemis-roles.properties", "amq = admin")
                    .containsEntry("lib/own.jar", "a jar")
                    .doesNotContainEntry("etc/log4j2.properties", "not for a home");
            var made = contents(cluster.resolve(node));
            assertThat(run("check", cluster.resolve(node).toString()))
                    .as(out.toString())
                    .isZero();
            assertThat(contents(cluster.resolve(node))).isEqualTo(made);
        }
    }

    @Test
    void followsSymbolicLinkToConfigurationDirectory() throws IOException {
        Files.move(old.resolve("etc"), directory.resolve("elsewhere"));
        Files.createSymbolicLink(old.resolve("etc"), directory.resolve("elsewhere"));
        var home = directory.resolve("new");

        assertThat(run("create", home.toString(), "--from", old.toString()))
                .as(out.toString())
                .isZero();

        assertThat(home.resolve("etc/artemis-roles.properties")).hasContent("amq = admin");
        assertThat(home.resolve("etc/parts/more.xml")).isRegularFile();
    }

    @Test
    void reportsEveryErrorWithoutWritingFiles() throws IOException {
        var home = directory.resolve("home");
        assertThat(run("create", home.toString())).isZero();
        var file = home.resolve("etc/broker.xml");
        Files.writeString(
                file,
                Files.readString(file)
                        .replace("<min-disk-free>256M", "<min-disk-free>lots")
                        .replace("key=\"port\" value=\"${quorummq.admin.port:9090}\"", "key=\"port\" value=\"99999\""));
        Files.writeString(home.resolve("etc/cluster.properties"), "version=1\ncluster.id=none\n");
        Files.writeString(home.resolve("etc/credential"), "one two three four five six seven\u0000");
        Files.writeString(home.resolve("etc/artemis-users.properties"), "admin");
        var before = contents(home);

        assertThat(run("check", home.toString())).isEqualTo(CliErrorHandler.USAGE);

        assertThat(out.toString().lines())
                .satisfiesExactly(
                        line -> assertThat(line).contains("broker.xml line", "min-disk-free", "lots"),
                        line -> assertThat(line).contains("broker.xml line", "AdminPlugin is '99999'"),
                        line -> assertThat(line).contains("artemis-users.properties line 1"),
                        line -> assertThat(line).contains("cluster.properties"),
                        line -> assertThat(line).contains("etc/credential"),
                        line -> assertThat(line).isEqualTo("5 errors in " + home));
        assertThat(contents(home)).isEqualTo(before);
    }

    @Test
    void rejectsInvalidSourceInstanceBeforeCreatingFiles() {
        var place = directory.resolve("new");

        assertThat(run("create", place.toString(), "--from", directory.toString()))
                .isEqualTo(CliErrorHandler.USAGE);

        assertThat(out.toString()).contains("--from " + directory, "etc/broker.xml");
        assertThat(place).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        appender.console.layout.type = JasonLayout    | appender.console.layout.type is 'JasonLayout'
        appender.console.layout.type = JsonTemplateLayout | pattern
        appender.file.layout.pattern = %d %quux%n     | quux
        appender.file.filePattern = old.log           | file
        appender.extra.type = Console                 | extra
        rootLogger.appenderRef.file.ref = missing     | missing
        logger.schema.filter.said.regex = (           | RegexFilter
        logger.quorummq.name = \\u12                  | Malformed
        """)
    void reportsLoggingConfigurationThatWouldNotWork(String setting, String problem) throws IOException {
        var home = directory.resolve("home");
        assertThat(run("create", home.toString())).isZero();
        Files.writeString(home.resolve("etc/log4j2.properties"), setting + "\n", StandardOpenOption.APPEND);

        assertThat(run("check", home.toString())).as(out.toString()).isEqualTo(CliErrorHandler.USAGE);

        assertThat(out.toString().lines())
                .anySatisfy(line -> assertThat(line).startsWith("fault: ").contains("log4j2.properties", problem));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "broker.xml",
                "cluster.properties",
                "credential",
                "log4j2.properties",
                "tls/ca.crt",
                "tls/node.key"
            })
    void namesAFileThatCannotBeDecoded(String name) throws IOException {
        var home = directory.resolve("home");
        assertThat(run("create", home.toString(), "--tls")).as(out.toString()).isZero();
        var file = home.resolve("etc").resolve(name);
        Files.writeString(file, "# f\u00fcr alle\n", ISO_8859_1, StandardOpenOption.APPEND);

        assertThat(run("check", home.toString())).as(out.toString()).isEqualTo(CliErrorHandler.USAGE);

        assertThat(out.toString().lines().filter(line -> line.contains("is not valid UTF-8 text")))
                .singleElement()
                .asString()
                .contains(file.toString());
    }

    @Test
    void checkOfLoggingOpensNoFileAndNoConnection() throws IOException {
        var home = directory.resolve("home");
        assertThat(run("create", home.toString())).isZero();
        try (var collector = ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0))) {
            collector.configureBlocking(false);
            Files.writeString(
                    home.resolve("etc/log4j2.properties"),
                    """
                    appender.file.fileName = %s/other/node.log
                    appender.remote.type = Socket
                    appender.remote.name = remote
                    appender.remote.host = 127.0.0.1
                    appender.remote.port = %d
                    appender.remote.layout.type = JsonTemplateLayout
                    rootLogger.appenderRef.remote.ref = remote
                    """.formatted(home, collector.socket().getLocalPort()),
                    StandardOpenOption.APPEND);

            assertThat(run("check", home.toString())).as(out.toString()).isZero();

            assertThat(out.toString()).doesNotContain("log4j2.properties");
            assertThat(home.resolve("other")).doesNotExist();
            assertThat(collector.accept()).isNull();
        }
    }

    @Test
    void firstUserWithoutAGrantIsAnError() throws IOException {
        var home = directory.resolve("home");
        assertThat(run("create", home.toString())).isZero();
        Files.writeString(home.resolve("etc/credential"), "app keyOfTheTestUser\n", StandardOpenOption.APPEND);

        assertThat(run("check", home.toString())).isEqualTo(2);

        assertThat(out.toString()).contains("user app needs a grant");
    }

    @Test
    void secondElementOfAPluginIsAnError() throws IOException {
        var home = directory.resolve("home");
        assertThat(run("create", home.toString())).isZero();
        var file = home.resolve("etc/broker.xml");
        var second = "<broker-plugin class-name='io.quorummq.rest.CmqBridge'/></broker-plugins>";
        Files.writeString(file, Files.readString(file).replace("</broker-plugins>", second));

        assertThat(run("check", home.toString())).isEqualTo(2);

        assertThat(out.toString()).contains("io.quorummq.rest.CmqBridge has more than one <broker-plugin>");
    }
}
