/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static io.quorummq.cli.ArtemisFixture.PERMISSIONS;
import static io.quorummq.cli.ArtemisFixture.filesModule;
import static io.quorummq.cli.ArtemisFixture.module;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cli.output.CliErrorHandler;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what {@code check} and {@code create --from} do with the modules of external logins. No server is contacted. */
@Isolated("says where the installation is")
final class ExternalLoginCheckTest {
    private static final String ACCEPTOR =
            "<acceptors><acceptor name='a'>tcp://127.0.0.1:5671?protocols=AMQP;%s</acceptor></acceptors>";
    private static final String ENABLED = """
            <broker-plugins><broker-plugin class-name='io.quorummq.core.artemis.LoginPlugin'>
              <property key='external-logins' value='true'/>
            </broker-plugin></broker-plugins>""";
    private static final String LDAP = module(
            "LDAP",
            "required connectionURL='ldap://localhost:389' connectionProtocol='' authentication=simple"
                    + " initialContextFactory='com.sun.jndi.ldap.LdapCtxFactory'");

    private ArtemisFixture old;
    private ArtemisFixture created;

    @BeforeAll
    static void prepare() {
        System.setProperty(
                "quorummq.app", Path.of("..").toAbsolutePath().normalize().toString());
    }

    @AfterAll
    static void forgetInstallation() {
        System.clearProperty("quorummq.app");
    }

    @BeforeEach
    void createInstance(@TempDir Path directory) {
        old = new ArtemisFixture(directory.resolve("old")).withCore(ACCEPTOR.formatted("") + PERMISSIONS);
        created = new ArtemisFixture(directory.resolve("new"));
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource(delimiter = '|', quoteCharacter = '\0', textBlock = """
            OIDC | provider='https://id.invalid'                               | audience is missing
            OIDC | provider='https://id.invalid' audience=a allowPlainJWT=True | allowPlainJWT is true
            OIDC | audience=a                                                  | provider is missing
            OIDC | provider='http://localhost.invalid' audience=a              | provider does not use HTTPS
            OIDC | provider='https://id.invalid' audience=a caCertificate='ca' | caCertificate ca is not the absolute path
            LDAP | connectionPassword=topSecret                                | connectionURL is missing
            LDAP | connectionURL='ldap://localhost' authentication=simple      | every login fails because these options are missing: initialContextFactory, connectionProtocol
            TextFileCertificate | org.apache.activemq.jaas.textfiledn.user=dns | the file dns does not exist
            """)
    void defectOfAModuleIsAWarningUntilExternalLoginsAreEnabled(String kind, String options, String expected) {
        withModules(module(kind, "required " + options));
        var finding = old.directory().resolve("etc/login.config") + " line 2: " + kind + "LoginModule: " + expected;

        assertThat(old.check(0)).contains("warning: " + finding, "external-logins=true");

        assertThat(enabled(old, "").check(CliErrorHandler.USAGE))
                .contains("fault: " + finding, "1 error in")
                .doesNotContain("external-logins=true", "topSecret");
    }

    @ParameterizedTest
    @CsvSource({"Properties, properties.user", "TextFileCertificate, textfiledn.user"})
    void fileOfAModuleThatCannotBeDecodedIsAnError(String kind, String option) throws IOException {
        withModules(module(kind, "required org.apache.activemq.jaas." + option + "=people") + LDAP);
        var file = Files.writeString(old.directory().resolve("etc/people"), "j\u00fcrgen = secret", ISO_8859_1);

        assertThat(enabled(old, "").check(CliErrorHandler.USAGE))
                .contains(file + " cannot be read: line 1 is not valid UTF-8 text");
    }

    @Test
    void soundModulesHaveNoFindings() {
        withModules(module("OIDC", "sufficient provider='http://localhost:1' audience=a allowPlainJWT=false") + LDAP);

        assertThat(enabled(old, "").check(0).lines()).singleElement().asString().startsWith("No errors");
    }

    @Test
    void kerberosIsReportedAsUnsupportedEvenWithExternalLogins() {
        withModules(module("Krb5", "optional"));

        assertThat(old.check(0)).contains("Kerberos is not supported").doesNotContain("external-logins=true");
        assertThat(enabled(old, "").check(0)).contains("Kerberos is not supported");
    }

    @Test
    void configurationThatPreventsAStartIsOneError() {
        withModules("example.OwnLoginModule required;");
        old.check(0);
        assertThat(enabled(old, "").check(CliErrorHandler.USAGE))
                .contains("line 2: OwnLoginModule: class example.OwnLoginModule cannot be loaded", "1 error in");

        withModules(LDAP);
        assertThat(enabled(old, "securityDomain=other").check(CliErrorHandler.USAGE))
                .contains("no login module in domain 'other'", "1 error in");

        withModules("nonsense");
        assertThat(enabled(old, "").check(CliErrorHandler.USAGE))
                .contains("login.config cannot be parsed", "1 error in");
    }

    @Test
    void createCopiesTheFilesOfEveryDomainInUse() {
        var certificates = module(
                "TextFileCertificate",
                "required baseDir='${artemis.instance}/conf' org.apache.activemq.jaas.textfiledn.user=names"
                        + " org.apache.activemq.jaas.textfiledn.role=groups");
        var oidc = module(
                "OIDC",
                "sufficient provider='https://id.invalid' audience=a caCertificate='${artemis.instance}/ca.pem'");
        old.withCore(ACCEPTOR.formatted("securityDomain=internal") + PERMISSIONS)
                .with("etc/bootstrap.xml", "<broker><jaas-security domain='own' certificate-domain='certs'/></broker>")
                .with(
                        "etc/login.config",
                        ("own {" + oidc + LDAP + "}; certs {" + certificates + "}; internal {"
                                        + filesModule("required", "artemis") + "};")
                                .replace('\'', '"'))
                .with("etc/artemis-users.properties", "app = appSecret")
                .with("etc/artemis-roles.properties", "amq = app")
                .with("conf/names", "shop=CN=shop")
                .with("conf/groups", "amq=shop")
                .with("ca.pem", "an authority");

        assertThat(old.migrateTo(created)).contains("external-logins=true").doesNotContain("does not refer to it");

        assertThat(created.directory().resolve("etc/artemis-users.properties")).exists();
        assertThat(created.directory().resolve("conf/groups")).hasContent("amq=shop");
        assertThat(enabled(created, "securityDomain=internal").check(0))
                .contains("securityDomain applies only to external logins")
                .doesNotContain("certificate-domain", "LoginModule");
    }

    private void withModules(String modules) {
        old.with("etc/login.config", "activemq {\n" + modules.replace('\'', '"') + "\n};");
    }

    private static ArtemisFixture enabled(ArtemisFixture instance, String acceptorOptions) {
        return instance.withCore(ACCEPTOR.formatted(acceptorOptions) + PERMISSIONS + ENABLED);
    }
}
