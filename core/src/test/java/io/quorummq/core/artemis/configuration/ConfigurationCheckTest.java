/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.ConfigurationException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that every error in a {@code broker.xml} is reported with its file and line. */
final class ConfigurationCheckTest {
    private static final Path ARTEMIS = Path.of("src", "test", "resources", "artemis-instance", "broker.xml");
    private static final String INCLUDE = "</addresses><xi:include href=\"%s\"%s/>";

    @TempDir
    private Path home;

    private Path file;
    private String text;

    @BeforeEach
    void copy() throws IOException {
        file = home.resolve("broker.xml");
        text = Files.readString(ARTEMIS);
    }

    private void change(String from, String to) {
        assertThat(text).contains(from);
        text = text.replace(from, to);
    }

    private int line(String what) {
        return (int) text.substring(0, text.indexOf(what)).lines().count()
                + (text.charAt(text.indexOf(what) - 1) == '\n' ? 1 : 0);
    }

    private List<String> faults() throws IOException {
        Files.writeString(file, text);
        return new ConfigurationCheck(file, home, BrokerConfiguration::requireUsable).faults();
    }

    @Test
    void validFileHasNoErrors() throws IOException {
        assertThat(faults()).isEmpty();
    }

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '|', quoteCharacter = '\0', textBlock = """
            <max-disk-usage>90      | <max-disk-usage>900               | between 0 and 100
            <max-disk-usage>90      | <max-disk-usage>ninety            | is 'ninety'; allowed: an integer
            <journal-min-files>2    | <journal-min-files>0              | must be greater than 0
            <disk-scan-period>      | <min-disk-free>10%</min-disk-free><disk-scan-period> | <min-disk-free>: '10%' is not a valid size
            <page-size-bytes>10M    | <page-size-bytes>lots             | 'lots' is not a valid size; allowed: a number of bytes
            <journal-min-files>     | <journal-mini-files>3</journal-mini-files><journal-min-files> | <journal-mini-files> is not allowed here; allowed: journal-min-files
            <persistence-enabled>true | <persistence-enabled>TRUE         | is 'TRUE'; allowed: true or false
            policy>HALT             | policy>STOP                       | HALT
            <queue name="DLQ" />    | <queue nom="DLQ" />               | 'nom' is not allowed
            protocols=MQTT;         | protocols=MQTT5;                  | protocol MQTT5 is not available; available protocols: [AMQP, CORE
            protocols=MQTT;         | sslEnabled=true;keyStorePath=gone.p12; | key store gone.p12 (keyStorePath) does not exist
            protocols=MQTT;         | sslEnabled=true;trustStorePath=gone.p12; | key store gone.p12 (trustStorePath) does not exist
            <name>0.0.0.0</name>    | <name>a</name><security-enabled>false</security-enabled> | every client must authenticate
            <name>0.0.0.0</name>    | <name>a</name><broker-plugins><broker-plugin class-name="com.example.No"/></broker-plugins> | class com.example.No was not found
            """)
    void errorReportsLineAndAllowedValues(String from, String to, String words) throws IOException {
        change(from, to);

        assertThat(faults())
                .singleElement()
                .asString()
                .startsWith(file + " line " + line(to) + ": ")
                .contains(words);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "keyStoreProvider=PKCS11;keyStorePath=NONE",
                "keyStorePath=file:/etc/server.p12",
                "keyStorePath=server.p12"
            })
    void acceptsKeyStoreLocationsThatArtemisSupports(String place) throws IOException {
        Files.createDirectory(home.resolve("etc"));
        Files.createFile(home.resolve("etc/server.p12"));
        change("protocols=MQTT;", "protocols=MQTT;sslEnabled=true;" + place + ";");

        assertThat(faults()).isEmpty();
    }

    @Test
    void reportsAllErrorsInFileOrder() throws IOException {
        change("<page-size-bytes>10M", "<page-size-bytes>lots");
        change("<max-disk-usage>90", "<max-disk-usage>900");
        change("protocols=MQTT;", "protocols=MQTT5;");
        change("<name>0.0.0.0</name>", "<name>a</name><unheard-of/>");

        assertThat(faults())
                .hasSize(4)
                .satisfiesExactly(
                        fault -> assertThat(fault).contains("unheard-of"),
                        fault -> assertThat(fault).contains("max-disk-usage"),
                        fault -> assertThat(fault).contains("MQTT5"),
                        fault -> assertThat(fault).contains("page-size-bytes"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\0', textBlock = """
            </core>              | </cor>                                   | must be terminated by the matching end-tag
            </addresses>         | </addresses><xi:include href="x.xml"/>   | x.xml does not exist
            </addresses>         | </addresses><xi:include href="http://localhost/x.xml"/> | allowed: a local file
            </addresses>         | </addresses><xi:include href="broker.xml" xpointer="x"/> | only include a whole XML file
            </addresses>         | </addresses><xi:include href="broker.xml"/> | circular include
            """)
    void unparsableFileIsReportedWithLine(String from, String to, String words) {
        change(from, to);

        assertThatThrownBy(this::faults)
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith(file + " line " + line(to) + ": ")
                .hasMessageContaining(words);
    }

    @Test
    void largeFileCanBeIncludedAsAnEntity() throws IOException {
        var addresses = IntStream.range(0, 2_000)
                .mapToObj(
                        "<address name='orders-%d'><anycast><queue name='orders-%<d'/></anycast></address>"::formatted);
        Files.write(home.resolve("addresses.xml"), addresses.toList());
        change(
                "<?xml version='1.0'?>",
                "<?xml version='1.0'?><!DOCTYPE configuration [<!ENTITY more SYSTEM 'addresses.xml'>]>");
        change("</addresses>", "&more;</addresses>");

        assertThat(faults()).isEmpty();
    }

    @Test
    void includedFilesAreAppliedAndReportTheirOwnLines() throws IOException {
        Files.createDirectory(home.resolve("parts"));
        Files.writeString(home.resolve("parts/more.xml"), """
                \uFEFF<diverts xmlns="urn:activemq:core">
                  <divert name="copy"><address>a</address>
                    <forwarding-address>${to:b}</forwarding-address></divert>
                </diverts>""");
        Files.writeString(home.resolve("name.txt"), "from a file");
        change("</addresses>", INCLUDE.formatted("parts/more.xml", ""));
        change(
                "<?xml version='1.0'?>",
                "<?xml version='1.0'?><!DOCTYPE configuration [<!ENTITY n SYSTEM 'name.txt'>]>");
        change("<name>0.0.0.0", "<name>&n;");

        assertThat(faults()).isEmpty();
        var read = BrokerConfiguration.read(file, home);
        assertThat(read.artemis().getName()).isEqualTo("from a file");
        assertThat(read.artemis().getDivertConfigurations())
                .singleElement()
                .satisfies(divert -> assertThat(divert.getForwardingAddress()).isEqualTo("b"));
        assertThat(read.included()).containsExactly(home.resolve("name.txt"), home.resolve("parts/more.xml"));

        Files.writeString(
                home.resolve("parts/more.xml"), "<diverts xmlns=\"urn:activemq:core\">\n<diverted/></diverts>");
        assertThat(faults())
                .singleElement()
                .asString()
                .startsWith(
                        home.resolve("parts/more.xml") + " line 2: <diverted> is not allowed here; allowed: divert");
    }

    @Test
    void includeFallbackReplacesMissingFile() throws IOException {
        change(
                "</addresses>",
                "</addresses><xi:include href=\"gone.xml\"><xi:fallback><diverts/></xi:fallback></xi:include>");

        assertThat(faults()).isEmpty();
    }

    /** The file is read only once, so that an unchecked edit cannot break a later leader. */
    @Test
    void loadedConfigurationIgnoresLaterFileChanges() throws IOException {
        Files.writeString(file, text);
        var read = BrokerConfiguration.read(file, home);

        Files.writeString(file, "broken");

        assertThat(read.freshCopy().acceptors()).isEqualTo(read.acceptors());
    }

    /** The XML parser splits text at entities and at the end of its buffer. */
    @Test
    void longAcceptorUrlIsReadCompletely() throws IOException {
        change("protocols=MQTT;", "long=" + "x".repeat(20_000) + "&amp;protocols=MQTT&amp;");

        assertThat(faults()).isEmpty();
        assertThat(BrokerConfiguration.read(file, home).artemis().getAcceptorConfigurations())
                .filteredOn(acceptor -> acceptor.getName().equals("mqtt"))
                .singleElement()
                .satisfies(acceptor -> assertThat(acceptor.getParams()).containsEntry("protocols", "MQTT"));
    }

    @Test
    void artemis1JmsQueuesAndTopicsAreDeclared() throws IOException {
        change("</core>", "</core><jms xmlns=\"urn:activemq:jms\"><queue name=\"old\"/><topic name=\"news\"/></jms>");

        assertThat(faults()).isEmpty();
        assertThat(BrokerConfiguration.read(file, home).artemis().getAddressConfigurations())
                .extracting(address -> address.getName())
                .contains("old", "news");
    }

    @ParameterizedTest
    @ValueSource(strings = {"security-setting", "address-setting"})
    void matchWithWhichArtemisDoesNotStartIsAMistake(String kind) throws IOException {
        change("<" + kind + " match=\"#\"", "<" + kind + " match=\"shop.#.eu.#.x\"");
        Files.writeString(file, text);

        assertThat(BrokerConfiguration.read(file, home).findings())
                .filteredOn(ConfigFinding::isError)
                .singleElement()
                .asString()
                .contains(" line " + line("shop.#.eu"), "# can only be at end of match");
    }
}
