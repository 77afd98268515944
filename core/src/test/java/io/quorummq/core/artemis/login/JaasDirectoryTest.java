/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.handler.ssl.util.SelfSignedCertificate;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.login.DirectoryException;
import io.quorummq.core.login.DirectoryUser;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests Artemis' own login modules with the files of an instance. */
final class JaasDirectoryTest {
    private static final String MODULES = "org.apache.activemq.artemis.spi.core.security.jaas.";
    private static final String FILES = MODULES + "PropertiesLoginModule %s"
            + " org.apache.activemq.jaas.properties.user=\"%s.properties\""
            + " org.apache.activemq.jaas.properties.role=\"roles.properties\";\n";
    private static final LoginRequest ALICE = LoginRequest.ofPassword("alice", "password-of-alice");

    @TempDir
    Path home;

    private final Set<Path> imported = new HashSet<>();

    private JaasDirectory directory(String loginConfig) throws IOException {
        var etc = Files.createDirectories(home.resolve("etc"));
        Files.writeString(etc.resolve("login.config"), loginConfig);
        Files.writeString(etc.resolve("users.properties"), "alice = password-of-alice\n");
        Files.writeString(etc.resolve("partners.properties"), "alice = password-of-alice\n");
        Files.writeString(etc.resolve("roles.properties"), "shop = alice\n");
        Files.writeString(etc.resolve("bootstrap.xml"), "<broker><jaas-security domain='company'/></broker>");
        var brokerXml = Files.writeString(
                etc.resolve("broker.xml"), """
                <configuration xmlns='urn:activemq'><core xmlns='urn:activemq:core'><acceptors>
                  <acceptor name='partners'>tcp://127.0.0.1:0?securityDomain=%s</acceptor>
                </acceptors></core></configuration>
                """.formatted(loginConfig.contains("partners {") ? "partners" : "company"));
        return new JaasDirectory(
                new JaasDomains(BrokerConfiguration.read(brokerXml, home), home, imported::contains),
                Duration.ofMillis(300),
                InstantSource.system());
    }

    private static String domain(String name, String modules) {
        return name + " {\n" + modules + "};\n";
    }

    private static String ldapModule(String flagAndOptions, ServerSocket server) {
        return MODULES + """
                LDAPLoginModule %s initialContextFactory="com.sun.jndi.ldap.LdapCtxFactory"
                    connectionURL="ldap://127.0.0.1:%d" connectionUsername="cn=broker" connectionPassword="secret"
                    connectionProtocol="s" authentication="simple";
                """.formatted(flagAndOptions, server.getLocalPort());
    }

    private static void requireRejected(JaasDirectory directory, LoginRequest request) {
        assertThatThrownBy(() -> directory.authenticate(request))
                .isInstanceOfSatisfying(
                        DirectoryException.class,
                        failure -> assertThat(failure.isOutage()).isFalse());
    }

    @Test
    void importedUsersAndGuestsStayOut() throws IOException {
        var guest = MODULES + "GuestLoginModule sufficient;\n";
        var directory = directory(domain("company", FILES.formatted("sufficient", "users") + guest));

        requireRejected(directory, ALICE);
        assertThat(directory.needsPasswords()).isFalse();
    }

    @Test
    void domainOfAnAcceptorReadsOnlyTheFilesThatWereNotImported() throws Exception {
        var company = domain("company", FILES.formatted("required", "users"));
        var partner = new LoginRequest(ALICE.user(), ALICE.password(), List.of(), "partners");

        assertThat(directory(company + domain("partners", FILES.formatted("required", "partners")))
                        .authenticate(partner))
                .isEqualTo(new DirectoryUser("alice", Set.of("shop"), Instant.MAX));

        var both = FILES.formatted("required", "users") + FILES.formatted("required", "partners");
        requireRejected(directory(company + domain("partners", both)), partner);
    }

    @Test
    void importedFileIsNotReadAgainIfOnlyAnotherDomainNamesIt() throws Exception {
        var directory = directory(domain("company", MODULES + "GuestLoginModule sufficient;\n")
                + domain("partners", FILES.formatted("required", "users")));
        var partner = new LoginRequest(ALICE.user(), ALICE.password(), List.of(), "partners");
        assertThat(directory.authenticate(partner).name()).isEqualTo("alice");

        imported.add(home.resolve("etc/users.properties"));

        requireRejected(directory, partner);
    }

    @Test
    void silentLdapServerIsAnOutageEvenAfterAnotherModuleHasRejectedTheLogin() throws IOException {
        try (var silent = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"))) {
            var ldap = ldapModule("sufficient", silent);
            var files = FILES.formatted("sufficient", "partners");
            var directory = directory(
                    domain("company", FILES.formatted("required", "users")) + domain("partners", files + ldap));

            assertThatThrownBy(() ->
                            directory.authenticate(new LoginRequest("bob", "secret of bob", List.of(), "partners")))
                    .hasMessageContainingAll("PropertiesLoginModule", "LDAPLoginModule")
                    .isInstanceOfSatisfying(
                            DirectoryException.class,
                            failure -> assertThat(failure.isOutage()).isTrue());
        }
    }

    @Test
    void silentLdapServerIsAnOutageIfItSuppliesGroupsButNotIfAnotherModuleReplacesIt() throws Exception {
        try (var silent = new ServerSocket(0, 10, InetAddress.getByName("127.0.0.1"))) {
            var company = domain("company", FILES.formatted("required", "users"));
            var partner = new LoginRequest(ALICE.user(), ALICE.password(), List.of(), "partners");
            var groupsFromLdap =
                    FILES.formatted("required", "partners") + ldapModule("optional authenticateUser=false", silent);
            var fallback = ldapModule("sufficient", silent) + FILES.formatted("sufficient", "partners");

            assertThatThrownBy(() -> directory(company + domain("partners", groupsFromLdap))
                            .authenticate(partner))
                    .isInstanceOfSatisfying(
                            DirectoryException.class,
                            failure -> assertThat(failure.isOutage()).isTrue());
            assertThat(directory(company + domain("partners", fallback)).authenticate(partner))
                    .isEqualTo(new DirectoryUser("alice", Set.of("shop"), Instant.MAX));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            UTF-8      | false | shöp = dora,alice
            UTF-8      | true  | shöp = alice
            UTF-16LE   | true  | shöp = alice
            UTF-16BE   | true  | shöp = alice
            UTF-8      | false | shöp = dora, alice
            UTF-8      | false | `shöp = alice `
            UTF-8      | false | shöp = "dora, alice"
            UTF-8      | false | shöp = "dora", "alice"
            """)
    void filesAreReadAsPeopleSaveThem(String charset, boolean hasMark, String roles) throws Exception {
        var byCertificate = MODULES + "TextFileCertificateLoginModule required normalise=true"
                + " org.apache.activemq.jaas.textfiledn.user=\"subjects.properties\""
                + " org.apache.activemq.jaas.textfiledn.role=\"roles.properties\";\n";
        var directory = directory(
                domain("company", byCertificate) + domain("partners", FILES.formatted("required", "partners")));
        var certificate = new SelfSignedCertificate("alice").cert();
        var files = Map.of(
                "roles",
                roles,
                "partners",
                "alice = password-of-alice",
                "subjects",
                "alice = \"" + certificate.getSubjectX500Principal() + "\" ");
        for (var file : files.entrySet()) {
            Files.writeString(
                    home.resolve("etc/" + file.getKey() + ".properties"),
                    (hasMark ? "\uFEFF" : "") + file.getValue() + "\r\n",
                    Charset.forName(charset));
        }

        var alice = new DirectoryUser("alice", Set.of("shöp"), Instant.MAX);
        assertThat(directory.authenticate(LoginRequest.ofCertificates(List.of(certificate))))
                .isEqualTo(alice);
        assertThat(directory.authenticate(new LoginRequest(ALICE.user(), ALICE.password(), List.of(), "partners")))
                .isEqualTo(alice);
    }

    @Test
    void userWhoIsRemovedFromAReloadedFileIsRejected() throws Exception {
        var directory = directory(domain("company", FILES.formatted("required", "users"))
                + domain("partners", FILES.formatted("required reload=true", "partners")));
        var partner = new LoginRequest(ALICE.user(), ALICE.password(), List.of(), "partners");
        directory.authenticate(partner);

        Files.writeString(home.resolve("etc/partners.properties"), "");

        requireRejected(directory, partner);
    }

    @Test
    void malformedUserFileIsAnOutage() throws Exception {
        var directory = directory(domain("company", FILES.formatted("required", "users"))
                + domain("partners", FILES.formatted("required", "partners")));
        var partner = new LoginRequest(ALICE.user(), ALICE.password(), List.of(), "partners");
        Files.writeString(home.resolve("etc/partners.properties"), "\nother=C:\\users", StandardOpenOption.APPEND);

        assertThatThrownBy(() -> directory.authenticate(partner))
                .isInstanceOfSatisfying(
                        DirectoryException.class, e -> assertThat(e.isOutage()).isTrue());
    }

    @Test
    void missingDomainOrClassIsAConfigurationError() {
        assertThatThrownBy(() -> directory(domain("other", FILES.formatted("required", "users"))))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("domain 'company'");
        assertThatThrownBy(() -> directory(domain("company", "com.example.Missing required;\n")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContainingAll("login.config line 2", "lib/");
    }

    @ParameterizedTest
    @CsvSource({"partners", "roles"})
    void fileThatHasDisappearedIsAnOutage(String file) throws Exception {
        var directory = directory(domain("company", FILES.formatted("required", "users"))
                + domain("partners", FILES.formatted("required reload=true", "partners")));
        var partner = new LoginRequest(ALICE.user(), ALICE.password(), List.of(), "partners");
        directory.authenticate(partner);

        Files.delete(home.resolve("etc/" + file + ".properties"));

        assertThatThrownBy(() -> directory.authenticate(partner))
                .isInstanceOfSatisfying(
                        DirectoryException.class, e -> assertThat(e.isOutage()).isTrue());
    }
}
