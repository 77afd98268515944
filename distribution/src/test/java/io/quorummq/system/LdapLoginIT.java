/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.login.JaasDirectory;
import io.quorummq.core.artemis.login.JaasDomains;
import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.login.DirectoryException;
import io.quorummq.core.login.DirectoryUser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the LDAP login module against OpenLDAP, without a node. */
final class LdapLoginIT {
    @AutoClose
    private static Slapd slapd;

    @TempDir
    Path home;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        slapd = new Slapd(directory);
        slapd.awaitStarted();
        slapd.addGroup("writers");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Dev/Ops", "Pat \"P\" Doe", "Doe, John", "O'Neil", "back\\slash", "Jürgen (ext)"})
    void distinguishedNameMayHaveAnyCharacter(String name) throws Exception {
        slapd.addUser(name, "password", "writers");
        var directory = directory(slapd.loginModule());

        assertThat(directory.authenticate(LoginRequest.ofPassword(name, "password")))
                .isEqualTo(new DirectoryUser(name, Set.of("writers"), Instant.MAX));
        assertThat(isOutage(directory, LoginRequest.ofPassword(name, "wrong"))).isFalse();
    }

    @Test
    void rejectedServiceAccountIsAnOutage() throws Exception {
        slapd.addUser("alice", "password", "writers");

        var directory = directory(slapd.loginModule().replace("connectionPassword=\"", "connectionPassword=\"old"));

        assertThat(isOutage(directory, LoginRequest.ofPassword("alice", "password")))
                .isTrue();
    }

    private static boolean isOutage(JaasDirectory directory, LoginRequest request) {
        return catchThrowableOfType(DirectoryException.class, () -> directory.authenticate(request))
                .isOutage();
    }

    private JaasDirectory directory(String module) throws IOException {
        var etc = Files.createDirectories(home.resolve("etc"));
        Files.writeString(etc.resolve("login.config"), "activemq {" + module + "};");
        var brokerXml = Files.writeString(
                etc.resolve("broker.xml"),
                "<configuration xmlns='urn:activemq'><core xmlns='urn:activemq:core'/></configuration>");
        return new JaasDirectory(
                new JaasDomains(BrokerConfiguration.read(brokerXml, home), home),
                Duration.ofSeconds(30),
                InstantSource.system());
    }
}
