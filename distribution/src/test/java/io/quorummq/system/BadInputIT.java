/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that an error that prevents a node from starting is reported in one line and changes nothing. */
@LongGroup.Packages
class BadInputIT {
    private static Path directory;
    private static Path home;

    /** Creates the instance directory that all tests share, which is safe because a rejected start changes nothing. */
    @BeforeAll
    static void createHome(@TempDir Path temporary) throws Exception {
        directory = temporary;
        home = directory.resolve("home");
        assertThat(DistributionLauncher.assembled(directory)
                        .run("create", home.toString())
                        .exitCode())
                .isZero();
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', quoteCharacter = '\0', textBlock = """
            (?s)^.*$                                      | this is no XML                              | broker.xml
            <name>quorummq</name>                         | <no-such-thing>1</no-such-thing>            | no-such-thing
            artemis.QueuePlugin"/>                        | artemis.QueuePlugin"><property key="leased-max" value="1"/></broker-plugin> | leased-max
            artemis.QueuePlugin"/>                        | artemis.QueuePlugin"><property key="leased-messages-max" value="0"/></broker-plugin> | leased-messages-max
            key="port" value="\\$\\{quorummq.cmq          | key="prot" value="${quorummq.cmq            | prot
            <property key="host" value="\\$\\{quorummq.host | <property key="max-threads" value="many"/><property key="host" value="${quorummq.host | max-threads
            <property key="host" value="\\$\\{quorummq.host | <property key="https-port" value="0"/><property key="key-store" value="/nowhere.p12"/><property key="key-store-password" value="x"/><property key="host" value="${quorummq.host | /nowhere.p12
            <property key="host" value="\\$\\{quorummq.host | <property key="https-port" value="0"/><property key="key-store" value="etc/broker.xml"/><property key="key-store-password" value="x"/><property key="host" value="${quorummq.host | broker.xml
            <min-disk-free>256M                           | <min-disk-free>lots                         | lots
            <journal-min-files>2                          | <journal-min-files>few                      | few
            61616\\}\\?                                   | 61616}?sslEnabled=true;keyStorePath=/nowhere.p12;keyStorePassword=x; | /nowhere.p12
            <journal-type>NIO                             | <journal-kind>NIO                           | journal-kind
            </core>                                       | </no-core>                                  | broker.xml
            io.quorummq.rest.CmqBridge                    | com.example.NoSuchPlugin                    | com.example.NoSuchPlugin
            key="port" value="\\$\\{quorummq.admin        | key="prot" value="${quorummq.admin          | prot
            \\$\\{quorummq.cmq.port:8080\\}                | eighty                                      | eighty
            61616\\}\\?protocols=CORE,AMQP                | 61616}?protocols=CORE,OPENWIRES             | OPENWIRES
            """)
    void invalidConfigurationIsReportedInOneLineAndChangesNothing(String pattern, String replacement, String named)
            throws Exception {
        var file = home.resolve("etc/broker.xml");
        var text = Files.readString(file, UTF_8);
        var changed = text.replaceFirst(pattern, Matcher.quoteReplacement(replacement));
        assertThat(changed).isNotEqualTo(text);

        assertStartRejectedWith(file, changed, named);
    }

    @Test
    void invalidCredentialFileIsReportedInOneLineAndChangesNothing() throws Exception {
        assertStartRejectedWith(home.resolve("etc/credential"), "no credential at all\u0000", "etc/credential");
    }

    @Test
    void invalidLoggingConfigurationPreventsTheStart() throws Exception {
        var file = home.resolve("etc/log4j2.properties");
        var good = Files.readString(file);
        Files.writeString(file, good.replace("trail.type = RollingFile", "trail.type = RolingFile"));
        try {
            var words = new ArrayList<>(List.of("run", "--home", home.toString()));
            words.addAll(DistributionLauncher.freePorts());
            var outcome = DistributionLauncher.assembled(directory).run(words.toArray(String[]::new));

            assertThat(outcome.exitCode()).isEqualTo(2);
            assertThat(outcome.err()).contains("appender.trail.type is 'RolingFile'");
        } finally {
            Files.writeString(file, good);
        }
    }

    @Test
    void unwritableInstanceDirectoryIsRejected() throws Exception {
        assertStartRejected(Path.of("/proc/quorummq-home"), "/proc/quorummq-home");
        assertStartRejected(
                Files.writeString(directory.resolve("file"), "x"),
                directory.resolve("file").toString());
    }

    private static void assertStartRejectedWith(Path file, String text, String named) throws Exception {
        var good = Files.readAllBytes(file);
        Files.writeString(file, text, UTF_8);
        var before = contents(home);
        try {
            assertStartRejected(home, named);
            assertThat(contents(home)).isEqualTo(before);
        } finally {
            Files.write(file, good);
        }
    }

    private static void assertStartRejected(Path home, String named) throws Exception {
        var words = new ArrayList<>(List.of("run", "--home", home.toString()));
        words.addAll(DistributionLauncher.freePorts());
        var outcome = DistributionLauncher.assembled(directory).run(words.toArray(String[]::new));
        assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(2);
        assertThat(outcome.err().lines()).singleElement().asString().contains(named);
        // On a slow machine, the node prints its startup message more than once.
        assertThat(outcome.out().lines()).isNotEmpty().allMatch(line -> line.startsWith("starting "));
    }

    /** Returns a fingerprint of every file except the logs and the lock file that a started node leaves behind. */
    private static Map<String, String> contents(Path home) throws IOException {
        var contents = new TreeMap<String, String>();
        try (var files = Files.walk(home)) {
            files.filter(Files::isRegularFile)
                    .filter(file -> !file.startsWith(home.resolve("log")) && !file.endsWith("node.lock"))
                    .forEach(file -> contents.put(home.relativize(file).toString(), text(file)));
        }
        return contents;
    }

    private static String text(Path file) {
        try {
            return Files.size(file) + ":"
                    + new String(Files.readAllBytes(file), java.nio.charset.StandardCharsets.ISO_8859_1).hashCode();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
