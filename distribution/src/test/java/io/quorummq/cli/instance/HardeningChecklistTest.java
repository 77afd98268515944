/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cli.RootCommand;
import io.quorummq.config.ClusterInitializer;
import io.quorummq.config.ClusterPlan;
import io.quorummq.config.InitialCredentialProvider;
import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.config.PortSettings;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.node.hardening.HardeningCheck;
import io.quorummq.node.hardening.HardeningItem;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.security.Role;
import org.apache.activemq.artemis.core.server.impl.LegacyLDAPSecuritySettingPlugin;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Keeps the hardening checklist of the manual and {@code check --production} in step, and fails each item once. */
final class HardeningChecklistTest {
    private static final Path PAGE = Path.of("../docs/security/checklist.md");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-z-]+)` \\| (.*?) \\|");

    @TempDir
    private Path directory;

    private InstanceDirectory home;
    private BrokerXmlEditor brokerXml;
    private StringWriter errors = new StringWriter();
    private String output = "";

    /** Creates an instance that passes. It is never started. */
    @BeforeEach
    void createInstance() throws IOException {
        var initializer = new ClusterInitializer(
                new InstallationDirectory(Path.of("..").toAbsolutePath().normalize()),
                new InitialCredentialProvider(Map.of(), new SecureRandom()),
                InstantSource.system());
        home = initializer
                .create(directory.resolve("cluster"), ClusterPlan.onThisMachine(3, PortSettings.USUAL, false))
                .get(0);
        brokerXml = new BrokerXmlEditor(home.directory());
        var backups = Files.createDirectory(directory.resolve("backups"));
        brokerXml.replace("backup.directory:", "$0" + Matcher.quoteReplacement(backups.toString()));
        addToCore("<security-settings><security-setting match='#'><permission type='send' roles='shop'/>"
                + "</security-setting></security-settings>");
    }

    @Test
    void manualListsExactlyTheItemsOfTheCommand() throws IOException {
        var rows = ROW.matcher(Files.readString(PAGE)).results().map(row -> row.group(1) + ": " + row.group(2));

        assertThat(rows)
                .containsExactlyElementsOf(Stream.of(HardeningItem.values())
                        .map(item -> item.id() + ": " + item.requirement())
                        .toList());
    }

    @ParameterizedTest
    @EnumSource(HardeningItem.class)
    void eachItemIsFailedAloneByTheMistakeThatItDescribes(HardeningItem item) throws Throwable {
        mistake(item).execute();

        assertThat(failedItems()).containsExactly(item);
    }

    private Executable mistake(HardeningItem item) {
        return switch (item) {
            case CLIENT_TLS -> () -> addAcceptor("tcp://0.0.0.0:5673?protocols=AMQP");
            case HTTP_TLS -> () -> addToBridge("endpoints", "0.0.0.0:8081");
            case REST_PLAINTEXT -> () -> addToBridge("rest-allow-plaintext", "true");
            case NODE_TLS -> () -> edit(home.cluster(), "(node\\.n3 *= *)127.0.0.1", "$1node3.example");
            case PRIVATE_METRICS -> () -> brokerXml.replace("admin.host:127.0.0.1", "admin.host:0.0.0.0");
            case OPENWIRE -> () -> addAcceptor("tcp://0.0.0.0:61617?sslEnabled=true");
            case TRUSTED_PROXIES ->
                () -> addAcceptor(
                        "tcp://127.0.0.1:5673?protocols=AMQP;proxyProtocolEnabled=true;proxyProtocolTrustedSources=0.0.0.0/0");
            case BROKER_TLS -> () -> addConnector("tcp://other.example:61617?sslEnabled=true;trustAll=true");
            case PUSH_NETWORKS ->
                () -> brokerXml.replace("push.allowed.networks:", "push.allowed.networks:127.0.0.0/8");
            case PERMISSIONS ->
                () -> {
                    brokerXml.replace("<security-settings><.*</security-settings>", "");
                    addCredential("shop 0123456789abcdef roles=shop");
                };
            case CREDENTIAL_ROLES -> () -> addCredential("old 0123456789abcdef");
            case KEY_LENGTH -> () -> addCredential("weak 0123456789abcde roles=shop");
            case KEY_ROTATION -> () -> addCredential("two 0123456789abcdef roles=shop older-key=fedcba9876543210");
            case CLUSTER_USER -> () -> addToCore("<cluster-password>shared</cluster-password>");
            case DIRECTORY_TLS -> () -> enableLdap("ldaps://first.example ldap://second.example:389");
            case FILE_PERMISSIONS ->
                () -> {
                    openToOthers(home.directory());
                    openToOthers(home.data());
                };
            case CA_KEY ->
                () -> Files.createFile(Files.createDirectories(home.tls()).resolve("ca.key"));
            case THREE_NODES -> () -> edit(home.cluster(), "(?m)^node\\.n3 *=.*$", "");
            case BACKUPS -> () -> Files.delete(directory.resolve("backups"));
            case AUDIT_LOG -> () -> edit(home.logConfiguration(), "quorummq.level = INFO", "quorummq.level = warn");
        };
    }

    @Test
    void protectedFormsOfTheSameSettingsPass() throws IOException {
        addAcceptor("tcp://0.0.0.0:5671?protocols=AMQP;sslEnabled=true;proxyProtocolEnabled=true;"
                + "proxyProtocolTrustedSources=10.0.0.5");
        addConnector("tcp://other.example:61617?sslEnabled=true");
        brokerXml.replace("admin.host:127.0.0.1", "admin.host:0.0.0.0");
        brokerXml.replace("AdminPlugin\">", "$0<property key='public-metrics' value='false'/>");
        brokerXml.replace("push.allowed.networks:", "push.allowed.networks:10.20.0.0/16");
        enableLdap("ldaps://first.example ldap://localhost:389");
        openToOthers(home.data());
        edit(
                home.logConfiguration(),
                "quorummq.level = INFO",
                "quorummq.level = WARN\nlogger.own.name = io.quorummq.audit\nlogger.own = INFO, file");

        assertThat(failedItems()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "ldap://rights.example:389, s, true",
        "ldaps://rights.example, s, false",
        "ldap://rights.example:636, ssl, false",
        "ldap://localhost:389, s, false"
    })
    void ldapServerThatSuppliesPermissionsNeedsTlsAndIsNotContacted(String url, String protocol, boolean fails)
            throws IOException {
        brokerXml.replace("<security-settings><.*</security-settings>", Matcher.quoteReplacement("""
                <security-settings><security-setting-plugin class-name='%s'>
                  <setting name='connectionURL' value='%s'/><setting name='connectionProtocol' value='%s'/>
                </security-setting-plugin></security-settings>
                """.formatted(
                        OfflineLdapPlugin.class.getName(), url, protocol)));

        assertThat(check("--production")).as(output).isEqualTo(fails ? 1 : 0);
        assertThat(output.contains("<security-setting-plugin>: rights.example is reached without TLS"))
                .as(output)
                .isEqualTo(fails);
    }

    @Test
    void commandReportsFailedItemsWithoutKeysUnlessTheyAreSkipped() throws IOException {
        assertThat(check("--production")).as(output).isZero();
        assertThat(output).contains("0 failed", "note: All client ports are on loopback");
        // Only a cluster that exists already can have such a user.
        Files.delete(home.data().resolve("bootstrap.properties"));
        addCredential("weak hunter2");

        assertThat(check("--production")).isOne();
        assertThat(output)
                .contains("failed key-length: ", "failed credential-roles: ", "  credential weak has", "2 failed")
                .doesNotContain("hunter2");
        assertThat(errors.toString()).containsPattern("Credentials with full access: AKID\\w+, weak");
        assertThat(check("--production", "--skip=key-length,credential-roles")).isZero();
        assertThat(output).contains("0 failed, 2 skipped");
        assertThat(check()).isZero();
        assertThat(output).doesNotContain("checklist");
    }

    @Test
    void invalidOptionsAndConfigurationsAreErrors() throws IOException {
        assertThat(check("--production", "--skip=tls")).isEqualTo(2);
        assertThat(output).contains("'tls'; allowed: client-tls, ");
        assertThat(check("--skip=backups")).isEqualTo(2);

        brokerXml.replace("backup.keep:7", "backup.keep:0");
        assertThat(check("--production")).isEqualTo(2);
        assertThat(output).contains("'keep'", "fix the errors first");
    }

    private int check(String... options) {
        var out = new StringWriter();
        errors = new StringWriter();
        var words = Stream.concat(Stream.of("check", home.directory().toString()), Stream.of(options));
        var exitCode = RootCommand.commandLine(new CheckCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(errors, true))
                .execute(words.toArray(String[]::new));
        output = out.toString() + errors;
        return exitCode;
    }

    private List<HardeningItem> failedItems() {
        var check = new HardeningCheck(home);
        return Stream.of(HardeningItem.values())
                .filter(item -> !check.violations(item).isEmpty())
                .toList();
    }

    private void addToCore(String element) throws IOException {
        brokerXml.replace("</core>", element + "$0");
    }

    private void addAcceptor(String url) throws IOException {
        brokerXml.replace("</acceptors>", "<acceptor name='added'>" + url + "</acceptor>$0");
    }

    private void addConnector(String url) throws IOException {
        addToCore("<connectors><connector name='other'>" + url + "</connector></connectors>");
    }

    private void addToBridge(String key, String value) throws IOException {
        brokerXml.replace("CmqBridge\">", "$0<property key='" + key + "' value='" + value + "'/>");
    }

    private void addCredential(String line) throws IOException {
        Files.writeString(home.credentials(), line + "\n", StandardOpenOption.APPEND);
    }

    private void enableLdap(String urls) throws IOException {
        brokerXml.replace(
                "<broker-plugins>",
                "$0<broker-plugin class-name='io.quorummq.core.artemis.LoginPlugin'>"
                        + "<property key='external-logins' value='true'/></broker-plugin>");
        Files.writeString(
                home.etc().resolve("login.config"),
                "activemq { org.apache.activemq.artemis.spi.core.security.jaas.LDAPLoginModule required"
                        + " connectionURL=\"" + urls + "\"; };\n");
    }

    private static void openToOthers(Path path) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    private static void edit(Path file, String pattern, String replacement) throws IOException {
        Files.writeString(file, Files.readString(file).replaceAll(pattern, replacement));
    }

    /** Artemis' plugin, which fails where it would connect to its server. */
    public static final class OfflineLdapPlugin extends LegacyLDAPSecuritySettingPlugin {
        @Override
        public Map<String, Set<Role>> getSecurityRoles() {
            throw new AssertionError("the check must not contact the LDAP server");
        }
    }
}
