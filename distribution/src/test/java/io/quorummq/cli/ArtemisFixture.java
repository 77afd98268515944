/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cli.instance.CheckCommand;
import io.quorummq.cli.instance.CreateCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;

/** A test fixture that writes the files of an instance directory and runs the CLI commands that read it. */
record ArtemisFixture(Path directory) {
    static final String PERMISSIONS = """
            <security-settings><security-setting match="#">
              <permission type="send" roles="amq"/>
            </security-setting></security-settings>""";

    /**
     * Returns a one-line {@code PropertiesLoginModule} declaration for the files {@code PREFIX-users.properties} and
     * {@code PREFIX-roles.properties}.
     */
    static String filesModule(String flag, String prefix) {
        return module(
                "Properties",
                flag + " org.apache.activemq.jaas.properties.user=\"" + prefix
                        + "-users.properties\" org.apache.activemq.jaas.properties.role=\"" + prefix
                        + "-roles.properties\"");
    }

    static String module(String kind, String flagAndOptions) {
        return "org.apache.activemq.artemis.spi.core.security.jaas." + kind + "LoginModule " + flagAndOptions + ";";
    }

    /** Writes a {@code broker.xml} in which these elements begin on line 2. */
    ArtemisFixture withCore(String elements) {
        return with(
                "etc/broker.xml",
                "<configuration xmlns='urn:activemq' xmlns:xi='http://www.w3.org/2001/XInclude'>"
                        + "<core xmlns='urn:activemq:core'>\n" + elements + "\n</core></configuration>");
    }

    ArtemisFixture with(String name, String text) {
        try {
            var file = directory.resolve(name);
            Files.createDirectories(file.getParent());
            Files.writeString(file, text);
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs {@code check}, asserts its exit code and returns its output. */
    String check(int exitCode) {
        return run(exitCode, "check", directory.toString());
    }

    /** Runs {@code create --from} and returns its output. */
    String migrateTo(ArtemisFixture target) {
        return run(0, "create", target.directory.toString(), "--from", directory.toString());
    }

    private static String run(int exitCode, String... words) {
        var out = new StringWriter();
        var actual = RootCommand.commandLine(
                        new CheckCommand(), new CreateCommand(InstantSource.system(), new SecureRandom()))
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(out, true))
                .execute(words);
        assertThat(actual).as(out.toString()).isEqualTo(exitCode);
        return out.toString();
    }
}
