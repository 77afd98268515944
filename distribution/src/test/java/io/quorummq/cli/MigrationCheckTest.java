/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static io.quorummq.cli.ArtemisFixture.PERMISSIONS;
import static io.quorummq.cli.ArtemisFixture.filesModule;
import static io.quorummq.cli.ArtemisFixture.module;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cli.output.CliErrorHandler;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.UserMigration;
import io.quorummq.core.artemis.survey.SourceBrokerLocator;
import io.quorummq.core.credential.Credential;
import io.quorummq.system.TestKeyStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.activemq.artemis.utils.PasswordMaskingUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that {@code check} and {@code create --from} report everything that would make the new instance behave
 * differently from Artemis.
 */
@Isolated("says where the installation is")
final class MigrationCheckTest {
    private static final String ACCEPTOR =
            "<acceptors><acceptor name='a'>tcp://127.0.0.1:5671?protocols=AMQP;%s</acceptor></acceptors>";
    private static final String LDAP = module("LDAP", "required connectionURL=\"ldap://localhost:389\"");

    private static Path keyStore;

    private ArtemisFixture old;
    private ArtemisFixture created;

    @BeforeAll
    static void prepare(@TempDir Path directory) throws Exception {
        System.setProperty(
                "quorummq.app", Path.of("..").toAbsolutePath().normalize().toString());
        keyStore = TestKeyStore.create(directory, "storeSecret");
    }

    @AfterAll
    static void forgetInstallation() {
        System.clearProperty("quorummq.app");
    }

    @BeforeEach
    void createInstance(@TempDir Path directory) throws IOException {
        old = new ArtemisFixture(directory.resolve("old")).withCore(ACCEPTOR.formatted("") + PERMISSIONS);
        created = new ArtemisFixture(directory.resolve("new"));
        Files.copy(keyStore, old.directory().resolve("etc/s.p12"));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '\0', textBlock = """
            sslEnabled=yes;STORE                      | sslEnabled is 'yes', which is read as false
            sslenabled=true;STORE                     | unknown TLS option sslenabled is ignored; did you mean sslEnabled?
            ssl=true                                  | unknown TLS option ssl is ignored
            STORE                                     | keyStorePath has no effect without sslEnabled=true
            sslEnabled=true;STORE;needClientAuht=true | did you mean needClientAuth?
            sslEnabled=true;STORE;needClientAuth=1    | needClientAuth is '1'
            sslEnabled=true;STORE;enabledProtocols=TLS1.3 | TLS1.3
            sslEnabled=true                           | "keyStorePath" must be non-null
            sslEnabled=true;keyStorePath=s.p12;keyStorePassword=wrongSecret | s.p12: keystore password was incorrect
            sslEnabled=true;STORE;trustStorePath=broker.xml | cannot load
            """)
    void reportsInvalidTlsOptionAsErrorWithLineNumber(String options, String expected) {
        old.withCore(ACCEPTOR.formatted(options.replace("STORE", "keyStorePath=s.p12;keyStorePassword=storeSecret")));

        assertThat(old.check(CliErrorHandler.USAGE))
                .containsPattern("fault: .*broker.xml line 2: acceptor 'a': .*" + Pattern.quote(expected))
                .contains("1 error in")
                .doesNotContain("Secret");
    }

    @Test
    void acceptsValidTlsOptions() throws Exception {
        var masked =
                PasswordMaskingUtil.wrap(PasswordMaskingUtil.getDefaultCodec().encode("storeSecret"));
        old.withCore(ACCEPTOR.formatted("sslEnabled=true;keyStorePath=s.p12;keyStorePassword=" + masked
                + ";sslAutoReload=true;saslMechanisms=PLAIN;amqpCredits=1000"));

        assertThat(old.check(0).lines()).singleElement().asString().startsWith("No errors");
    }

    @Test
    void warnsAboutKeyStoreThatLoadsButHasNoUsableKey() {
        old.withCore(ACCEPTOR.formatted(
                "sslEnabled=true;keyStorePath=s.p12;keyStorePassword=storeSecret;keyStoreAlias=other"));

        assertThat(old.check(0)).containsPattern("warning: .*line 2: acceptor 'a': .*no private key .* alias 'other'");
    }

    @Test
    void reportsMisspelledPermissionsAndOutgoingTlsOptionsAsErrors() {
        old.withCore("""
                <connectors><connector name='c'>tcp://localhost:1?sslEnable=true</connector></connectors>
                <broker-connections><amqp-connection name='m' uri='tcp://localhost:1?sslEnabled=on'><mirror/></amqp-connection></broker-connections>
                """ + PERMISSIONS.replace("send", "Send"));

        assertThat(old.check(CliErrorHandler.USAGE))
                .contains(
                        "line 2: connector 'c': unknown TLS option sslEnable",
                        "line 3: amqp-connection 'm': sslEnabled is 'on'",
                        "line 5: unknown permission type 'Send' grants nothing; allowed: send,",
                        "3 errors");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '\0', textBlock = """
            securityRoles."#".amq.Consume=true                  | fault       | no such setting
            securityRoles."#".amq.consume=ture                  | fault       | 'ture' is read as false
            securityRole."#".amq.consume=true                   | fault       | no such setting
            clusterPasword=topSecret                            | fault       | no such setting
            clusterPassword=ENC(xyz)                            | fault       | cannot be decoded
            securityEnabled=false                               | fault       | every client must authenticate; remove the line
            storeConfiguration=DATABASE                         | fault       | each node stores all messages
            acceptorConfigurations.a.params.sslenabled=true     | fault       | did you mean sslEnabled?
            acceptorConfigurations.a.extraParams.sslEnabled=true | fault      | has no effect in this place
            acceptorConfigurations.a.params.port=amqp           | fault       | 'amqp' is not a port
            acceptorConfigurations.a.params.protocols=MQTT5     | fault       | protocol MQTT5 is not available
            acceptorConfigurations.b.params.port=5673           | fault       | factoryClassName is missing
            addressSettings.a.maxDeliveryAttempts="5"           | warning     | the quotes are part of the value
            persistenceEnabled=false                            | passed over | synced to disk on a majority
            journalBufferTimeout_NIO=100                        | passed over | replicated log
            HAPolicyConfiguration=SHARED_STORE_PRIMARY          | passed over | replication and failover are built in
            clusterConfigurations.c.connectorName=x             | passed over | every node accepts clients
            """)
    void reportsIneffectivePropertyWithLineNumber(String property, String label, String expected) {
        old.with("etc/broker.properties", "name=first\n" + property + "\naddressSettings.\"#\".maxSizeBytes=10M\n");

        assertThat(old.check(label.equals("fault") ? CliErrorHandler.USAGE : 0)
                        .lines()
                        .filter(line -> line.contains("broker.properties")))
                .singleElement()
                .asString()
                .startsWith(label + ": ")
                .contains("broker.properties line 2: ", expected)
                .doesNotContain("Secret");
    }

    @Test
    void existingInstanceWarnsAboutPropertiesUntilOperatorOptsIn() throws IOException {
        old.with("etc/broker.properties", "securityEnabled=false").migrateTo(created);
        Files.delete(created.directory().resolve("etc/broker.properties.enabled"));

        assertThat(created.check(0))
                .containsPattern("warning: .*broker.properties is ignored.*broker.properties.enabled");

        created.with("etc/broker.properties.enabled", "");
        assertThat(created.check(CliErrorHandler.USAGE))
                .contains("line 1: securityEnabled")
                .doesNotContain("is ignored");
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', textBlock = """
                                                                  | broker.properties
                                                                  | brokerconfig.clusterPassword
            <system-property-prefix>own.</system-property-prefix> | own.clusterPassword
            """)
    void aSystemPropertyThatOverridesTheConfigurationIsAnError(String element, String name) {
        old.withCore((element == null ? "" : element) + PERMISSIONS).migrateTo(created);
        System.setProperty(name, "topSecret");
        try {
            assertThat(created.check(CliErrorHandler.USAGE))
                    .contains("fault: system property " + name + ": ", "not be enforced", "etc/broker.properties")
                    .doesNotContain("Secret");
        } finally {
            System.clearProperty(name);
        }
    }

    @Test
    void importReadsJournalDirectoryFromProperties() throws IOException {
        old.with("data/journal/stale", "")
                .with("moved/file", "")
                .with("etc/broker.properties", "journalDirectory=moved");

        assertThat(new SourceBrokerLocator(old.directory()).broker().journal())
                .isEqualTo(old.directory().resolve("moved"));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            activemq { ldap };                                            |
            activemq { required:artemis };                                | admin
            activemq { required:real };                                   | app
            activemq { sufficient:real sufficient:artemis };              | app admin
            activemq { sufficient:real ldap };                            | app
            activemq { ldap sufficient:real };                            |
            activemq { required:real ldap };                              |
            activemq { audit required:real };                             | app
            console { required:artemis }; activemq { required:real };     | app
            activemq { /* required:artemis */ required:real };            | app
            other { required:artemis };                                   |
            """)
    void importsOnlyUsersThatArtemisAccepted(String config, String expected) {
        withUsers(old)
                .with(
                        "etc/login.config",
                        Pattern.compile("(\\w+):(\\w+)")
                                .matcher(config)
                                .replaceAll(found -> filesModule(found.group(1), found.group(2)))
                                .replace("ldap", LDAP)
                                .replace("audit", module("Audit", "required")));

        old.migrateTo(created);

        assertThat(usersOf(created)).isEqualTo(expected == null ? List.of() : List.of(expected.split(" ")));
    }

    @Test
    void bootstrapXmlSelectsDomainAndPropertiesCanRedefineIt() {
        withUsers(old)
                .with("etc/bootstrap.xml", "<broker><jaas-security domain='own'/></broker>")
                .with(
                        "etc/login.config",
                        "activemq {" + filesModule("required", "artemis") + "}; own {" + filesModule("required", "real")
                                + "};");
        assertThat(usersOf(old)).containsExactly("app");

        old.with("etc/broker.properties", "jaasConfigs.own.modules.m.loginModuleClass=example.LDAPLoginModule");
        assertThat(usersOf(old)).isEmpty();

        old.with("etc/broker.properties", "")
                .with("etc/bootstrap.xml", "<broker><security-manager class-name='example.Manager'/></broker>");
        assertThat(usersOf(old)).isEmpty();
        assertThat(old.check(0)).contains("example.Manager is not used");
    }

    @Test
    void unparsableLoginConfigImportsNoUsers() {
        withUsers(old).with("etc/login.config", "activemq { " + filesModule("requird", "artemis") + " };");

        assertThat(old.check(CliErrorHandler.USAGE)).contains("login.config cannot be parsed", "REQUIRD");
        assertThat(usersOf(old)).isEmpty();
    }

    @Test
    void skipsInactiveUserFileAndReportsLoginModulesInBothInstances() {
        var modules = LDAP + module("OIDC", "sufficient") + "\n" + module("Audit", "optional");
        withUsers(old).with("etc/login.config", "activemq {\n" + modules + "};");

        var printed = old.migrateTo(created);

        assertThat(printed).contains("artemis-users.properties: its users are not imported");
        assertThat(created.directory().resolve("etc/artemis-users.properties")).doesNotExist();
        assertThat(List.of(printed, created.check(0)))
                .allSatisfy(output -> assertThat(output)
                        .contains("login.config line 2: LDAPLoginModule", "login.config line 2: OIDCLoginModule")
                        .doesNotContain("Audit"));
    }

    @Test
    void userFileOfAStartedClusterNeedsALoginConfiguration() throws IOException {
        old.migrateTo(created);
        Files.delete(created.directory().resolve("data/bootstrap.properties")); // The cluster has been started.
        withUsers(created)
                .with("etc/artemis-users.properties", "admin = admin\napp = appSecret\nrenewed = old")
                .with("etc/artemis-roles.properties", "amq = admin\nboss = app");
        Files.writeString(
                created.directory().resolve("etc/credential"),
                "admin admin roles=amq\napp appSecret roles=boss\nrenewed new roles=\n",
                StandardOpenOption.APPEND);
        assertThat(created.check(CliErrorHandler.USAGE))
                .containsPattern("fault: .*no login.config to verify .*: admin, app");
    }

    @Test
    void warnsAboutRolesThatDoNotWorkAsWritten() {
        withUsers(old.withCore(""))
                .with("etc/login.config", "activemq {" + filesModule("required", "real") + "};")
                .with("etc/real-roles.properties", "boss = app\nreaders = App\nboss =\nwriters = app \n");

        assertThat(old.check(0))
                .contains(
                        "real-roles.properties line 1: has no effect, because line 3",
                        "line 2: role readers lists members that are not users: App",
                        "line 4: role writers is granted to members that Artemis did not recognize",
                        "--role quorummq-full-access' for: app");
        assertThat(credentialsOf(old).get(0).roles()).containsExactly("writers");
    }

    @Test
    void invalidLineInCustomUserFileIsErrorButSkipsOnlyThatUser() {
        withUsers(old)
                .with("etc/login.config", "activemq {" + filesModule("required", "real") + "};")
                .with("etc/real-users.properties", "a#b = x\napp = appSecret");

        assertThat(old.check(CliErrorHandler.USAGE)).contains("real-users.properties line 1: ");
        assertThat(usersOf(old)).containsExactly("app");
    }

    @Test
    void copiesReferencedFilesFromAnywhereInInstance() throws IOException {
        old.with("conf/diverts.xml", "<diverts xmlns='urn:activemq:core'/>")
                .with("conf/real-users.properties", "app = appSecret")
                .with("conf/real-roles.properties", "amq = app")
                .with(
                        "etc/login.config",
                        "activemq {" + filesModule("required baseDir=\"${artemis.instance}/conf\"", "real") + "};")
                .withCore("<xi:include href='${artemis.instance}/conf/diverts.xml'/>" + PERMISSIONS
                        + ACCEPTOR.formatted("sslEnabled=true;keyStorePath=certs/s.p12;keyStorePassword=storeSecret;"
                                + "trustStorePath=" + keyStore + ";trustStorePassword=storeSecret"));
        Files.move(
                old.directory().resolve("etc/s.p12"),
                Files.createDirectory(old.directory().resolve("certs")).resolve("s.p12"));

        assertThat(old.migrateTo(created)).contains("warning: " + keyStore + " is outside the new instance");

        assertThat(created.check(0)).startsWith("No errors");
        assertThat(created.directory().resolve("conf/real-users.properties")).exists();
        assertThat(usersOf(created)).containsExactly("app");
    }

    @Test
    void checkAndCreateReportEveryUnusedFile() {
        old.with("etc/bootstrap.xml", """
                        <broker xmlns="http://activemq.apache.org/schema">
                          <jaas-security domain="activemq" certificate-domain="certs"/>
                          <server configuration="file:${artemis.instance}/etc/production.xml"/>
                          <web path="web"><binding uri="http://localhost:8161"/></web>
                        </broker>""")
                .with("etc/production.xml", "<configuration/>")
                .with(
                        "etc/management.xml",
                        "<management-context><connector connector-port='1099'/></management-context>")
                .with("etc/jolokia-access.xml", "<restrict/>")
                .with(
                        "etc/artemis.profile",
                        "# -Dbrokerconfig.name=a\nJAVA_ARGS=\"-Dbroker.properties=/x.properties\"");

        assertThat(List.of(old.check(CliErrorHandler.USAGE), old.migrateTo(created)))
                .allSatisfy(output -> assertThat(output)
                        .containsOnlyOnce("bootstrap.xml line 2: <jaas-security>: certificate-domain has no effect")
                        .contains(
                                "bootstrap.xml line 3: <server>: Artemis reads",
                                "bootstrap.xml line 4: <web>",
                                "production.xml: no effect",
                                "management.xml: not copied; its JMX connector",
                                "jolokia-access.xml: not copied",
                                "artemis.profile line 2: the settings of -Dbroker.properties")
                        .doesNotContain("artemis.profile line 1"));
    }

    @Test
    void createReportsErrorThatOnlyNewInstanceHas() throws IOException {
        old.withCore(ACCEPTOR.formatted("sslEnabled=true;keyStorePath=tls/s.p12;keyStorePassword=storeSecret"));
        Files.move(
                old.directory().resolve("etc/s.p12"),
                Files.createDirectory(old.directory().resolve("etc/tls")).resolve("s.p12"));
        old.check(0);

        assertThat(old.migrateTo(created))
                .contains(
                        "fault: " + created.directory(),
                        "key store tls/s.p12",
                        "does not exist or is not readable",
                        "Fix the errors");
    }

    private static ArtemisFixture withUsers(ArtemisFixture instance) {
        return instance.with("etc/artemis-users.properties", "admin = admin")
                .with("etc/artemis-roles.properties", "amq = admin")
                .with("etc/real-users.properties", "app = appSecret")
                .with("etc/real-roles.properties", "amq = app");
    }

    private static List<Credential> credentialsOf(ArtemisFixture instance) {
        return new UserMigration(InstanceDirectory.at(instance.directory()), new SecureRandom(), false)
                .users()
                .credentials();
    }

    private static List<String> usersOf(ArtemisFixture instance) {
        return credentialsOf(instance).stream().map(Credential::secretId).toList();
    }
}
