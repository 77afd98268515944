/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.ConfigurationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the live settings of a file are extracted, compared, validated and combined with a node's own file. */
final class LiveSettingsTest {
    private static final String FILE = """
            <configuration xmlns="urn:activemq" xmlns:xi="http://www.w3.org/2001/XInclude">
              <core xmlns="urn:activemq:core">
            %s
              </core>
            </configuration>
            """;

    private static final String BRIDGE = """
            <connectors>
              <connector name="far">tcp://127.0.0.1:1?trustStorePassword=%1$s</connector>
              <connector name="unused">tcp://127.0.0.1:2</connector>
            </connectors>
            <bridges>
              <bridge name="out">
                <queue-name>outbox</queue-name>
                <password>%1$s</password>
                <static-connectors><connector-ref>far</connector-ref></static-connectors>
              </bridge>
            </bridges>
            """;

    @TempDir
    private Path home;

    private Path write(String name, String elements) throws IOException {
        return Files.writeString(home.resolve(name), FILE.formatted(elements));
    }

    private BrokerDocument document(String elements) throws IOException {
        return BrokerDocument.read(write("next.xml", elements), home);
    }

    private BrokerConfiguration running(String elements) throws IOException {
        return BrokerConfiguration.read(write("broker.xml", elements), home);
    }

    private List<String> faults(String elements) throws IOException {
        var document = document(elements);
        return LiveSettingsCheck.faults(running(""), document.text()).stream()
                .map(document::locate)
                .toList();
    }

    private static String attempts(String value) {
        return "<address-settings><address-setting match='orders'><max-delivery-attempts>" + value
                + "</max-delivery-attempts></address-setting></address-settings>";
    }

    @Test
    void unsupportedAddressSettingGetsAWarning() {
        var document = BrokerDocument.parse("""
                <configuration xmlns='urn:activemq'><core xmlns='urn:activemq:core'><address-settings>
                  <address-setting match='a'><disk-full-policy>DROP</disk-full-policy></address-setting>
                  <address-setting match='b'><disk-full-policy>${policy:FAIL}</disk-full-policy></address-setting>
                </address-settings></core></configuration>""");

        assertThat(SettingsWarnings.between(document, document))
                .singleElement()
                .asString()
                .startsWith("disk-full-policy=DROP");
    }

    @Test
    void appliedSettingsReplaceOnlyTheLiveSectionsOfTheFile() throws IOException {
        var own = running("""
                <name>own</name>
                <connectors><connector name="mine">tcp://127.0.0.1:3</connector></connectors>
                <diverts><divert name="old"><address>a</address><forwarding-address>b</forwarding-address></divert></diverts>
                """);
        var next = document("<name>other</name>" + attempts("3") + BRIDGE.formatted("a&amp;b=c"));

        var combined =
                own.forShard(0, new AppliedSettings(7, next.liveSettings().text()));

        var artemis = combined.artemis();
        assertThat(combined.revision()).isEqualTo(7);
        assertThat(artemis.getName()).isEqualTo("own");
        assertThat(artemis.getAddressSettings().get("orders").getMaxDeliveryAttempts())
                .isEqualTo(3);
        assertThat(artemis.getDivertConfigurations()).isEmpty();
        assertThat(combined.replacedDiverts()).containsExactly("old");
        assertThat(artemis.getConnectorConfigurations()).containsOnlyKeys("mine", "far");
        assertThat(artemis.getBridgeConfigurations().get(0).getPassword()).isEqualTo("a&b=c");
    }

    @Test
    void includesAreInlinedAndPlaceholdersAreLeftToTheNode() throws IOException {
        Files.writeString(
                home.resolve("part.xml"),
                attempts("${no.such.property:4}").replaceFirst(">", " xmlns='urn:activemq:core'>"));

        var text = document("<xi:include href='${artemis.instance}/part.xml'/>")
                .liveSettings()
                .text();
        Files.delete(home.resolve("part.xml"));

        assertThat(text).contains("${no.such.property:4}").doesNotContain("include");
        var settings = running("").forReload(new AppliedSettings(1, text)).artemis();
        assertThat(settings.getAddressSettings().get("orders").getMaxDeliveryAttempts())
                .isEqualTo(4);
    }

    @Test
    void textFromAnotherMachineCannotReferToFiles() throws IOException {
        var part = Files.writeString(home.resolve("part.xml"), "<name>x</name>");

        assertThatThrownBy(() -> BrokerDocument.parse(FILE.formatted("<xi:include href='" + part + "'/>")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("xi:include is not allowed");
        assertThatThrownBy(() -> BrokerDocument.parse(
                        "<!DOCTYPE configuration [<!ENTITY part SYSTEM '" + part + "'>]>" + FILE.formatted("&part;")))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("DOCTYPE");
    }

    @Test
    void reloadOmitsThePluginsOfTheUserWithoutTreatingTheFileAsAPlainOne() throws IOException {
        var own = running("""
                <broker-plugins>
                  <broker-plugin class-name="io.quorummq.core.artemis.QueuePlugin"/>
                  <broker-plugin class-name="org.apache.activemq.artemis.core.server.plugin.impl.LoggingActiveMQServerPlugin"/>
                </broker-plugins>
                """);
        var next = document(attempts("3"));

        var reloaded = own.forReload(new AppliedSettings(1, next.liveSettings().text()));

        assertThat(reloaded.artemis().getBrokerPlugins()).isEmpty();
        assertThat(reloaded.isPlainArtemis()).isFalse();
        assertThat(LiveSettingsCheck.faults(own, next.text())).isEmpty();
    }

    @Test
    void diffNamesEachChangedSettingAndIgnoresFormatting() throws IOException {
        var before = document(attempts("10") + "<addresses><address name='gone'/></addresses>");
        var after = document("<!-- a comment -->\n" + attempts(" 3 ")
                + "<addresses><address name='q'><anycast><queue name='q'/></anycast></address></addresses>");

        assertThat(SettingsDiff.between(before, after).lines())
                .containsExactly(
                        "~ address-setting orders",
                        "    - max-delivery-attempts: 10",
                        "    + max-delivery-attempts: 3",
                        "- address gone",
                        "+ address q",
                        "    + anycast / queue name=q");
        assertThat(SettingsDiff.between(after, BrokerDocument.parse(after.text()))
                        .lines())
                .isEmpty();
    }

    @Test
    void changedPasswordIsReportedButNotShown() throws IOException {
        var before = document(BRIDGE.formatted("first"));
        var after = document(BRIDGE.formatted("second"));

        var diff = SettingsDiff.between(before, after);

        assertThat(diff.summary()).isEqualTo("~ bridge out, ~ connector far");
        assertThat(String.join("\n", diff.lines()) + after.masked().text()).doesNotContain("first", "second");
        assertThat(LiveSettingsCheck.faults(running(""), after.masked().text()))
                .hasSize(2)
                .allMatch(fault -> fault.contains("a password is hidden"));
    }

    @Test
    void passwordsInTheUrlsOfPropertiesAreNotShown() throws IOException {
        var divert = document("""
                <diverts><divert name="d"><address>a</address><forwarding-address>b</forwarding-address><transformer>
                  <class-name>Lookup</class-name>
                  <property key="database" value="jdbc:postgresql://db/shop?password=confidential"/>
                  <property key="service" value="https://shop:confidential@service:8443/prices"/>
                  <property key="Authorization" value="Bearer confidential"/>
                </transformer></divert></diverts>""");

        assertThat(divert.masked().text()).contains("@service:8443/prices").doesNotContain("confidential");
    }

    @Test
    void changesAreDividedIntoLiveOnesAndThoseThatNeedARestart() throws IOException {
        var before = document(BRIDGE.formatted("first") + attempts("1"));
        var after = document(BRIDGE.formatted("second") + attempts("1") + "<global-max-size>1G</global-max-size>");

        assertThat(before.restartSectionsChangedIn(after)).containsExactly("global-max-size");
        assertThat(before.liveSectionsChangedIn(after)).containsExactly("bridges", "connectors");
    }

    @Test
    void storedRevisionNamesAllMissingPlaceholdersAndClasses() throws IOException {
        var own = running("");
        var complete = document(attempts("${no.such.property:4}")).liveSettings();
        var incomplete = document("""
                <security-settings><security-setting match='${no.such.property}'/></security-settings>
                <diverts>
                  <divert name='d'>
                    <address>a</address>
                    <forwarding-address>b</forwarding-address>
                    <transformer><class-name>no.Such</class-name></transformer>
                  </divert>
                </diverts>
                """).liveSettings();

        LiveSettingsCheck.requireDependencies(own, new AppliedSettings(6, complete.text()));
        assertThatThrownBy(() -> LiveSettingsCheck.requireDependencies(own, new AppliedSettings(7, incomplete.text())))
                .isInstanceOf(ConfigurationException.class)
                .hasMessage("this node cannot use configuration revision 7: placeholder ${no.such.property} has no"
                        + " value, class no.Such was not found");
    }

    @Test
    void validSettingsHaveNoFaults() throws IOException {
        assertThat(faults(BRIDGE.formatted("secret") + attempts("3"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            <adress-settings/>                                                                              | <adress-settings> is not allowed here
            <address-settings><address-setting match='a'><max-size-bytes>lots</max-size-bytes></address-setting></address-settings> | 'lots' is not a valid size
            <address-settings><address-setting match='a'/><address-setting match='a'/></address-settings>   | address-setting a is declared twice
            <security-settings><security-setting match='a'><permission type='Send' roles='r'/></security-setting></security-settings> | unknown permission type 'Send'
            <addresses><address name='${no.such.property}'/></addresses>                                    | placeholder ${no.such.property} has no value
            <addresses><address name='${open'/></addresses>                                                 | no closing brace
            <addresses><address name='quorummq.delay.1'><anycast/></address></addresses>                    | is reserved
            <addresses><address name='a'><anycast><queue name='a'><filter string='a = = 1'/></queue></anycast></address></addresses> | filter 'a = = 1' is invalid
            <diverts><divert name='d'><address>a</address><forwarding-address>b</forwarding-address><transformer-class-name>no.Such</transformer-class-name></divert></diverts> | class no.Such was not found
            <bridges><bridge name='b'><queue-name>q</queue-name><static-connectors><connector-ref>far</connector-ref></static-connectors></bridge></bridges> | connector far is not declared
            """)
    void faultNamesTheLineOfTheOriginalFile(String element, String expected) throws IOException {
        assertThat(faults("<name>n</name>\n\n" + element))
                .singleElement()
                .asString()
                .startsWith(home.resolve("next.xml") + " line 5: ")
                .contains(expected);
    }
}
