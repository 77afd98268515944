/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import javax.xml.parsers.DocumentBuilderFactory;
import org.apache.activemq.artemis.utils.XMLUtil;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.w3c.dom.Element;

/**
 * Tests that every Artemis configuration element either has the same meaning in QuorumMQ or is reported as rejected or
 * ignored.
 */
final class UnsupportedSettingTest {
    private static final String CORE = "configurationType/";
    /** A sample of each rejected or ignored element, with a value that triggers the report. */
    private static final String SAMPLES = """
            store/database-store             | <jdbc-driver-class-name>x</jdbc-driver-class-name>
            journal-retention-directory      | data/retention
            security-enabled                 | false
            ha-policy                        | <replication><primary/></replication>
            cluster-connections              |
            broadcast-groups                 |
            grouping-handler                 | <type>LOCAL</type>
            network-check-list               | 10.0.0.1
            network-check-URL-list           | http://localhost
            network-check-period             | 10000
            network-check-timeout            | 1000
            network-check-NIC                | eth0
            network-check-ping-command       | ping
            network-check-ping6-command      | ping6
            critical-analyzer                | true
            critical-analyzer-timeout        | 120000
            critical-analyzer-check-period   | 60000
            critical-analyzer-policy         | HALT
            journal-type                     | ASYNCIO
            persistence-enabled              | false
            journal-datasync                 | false
            journal-sync-transactional       | false
            journal-sync-non-transactional   | false
            large-message-sync               | false
            persist-id-cache                 | false
            journal-buffer-timeout           | 28000
            journal-buffer-size              | 490K
            journal-device-block-size        | 4096
            journal-max-io                   | 4096
            page-sync-timeout                | 44000
            log-journal-write-rate           | true
            paging-directory                 | /var/paging
            bindings-directory               | ../bindings
            journal-directory                | /ssd/journal
            large-messages-directory         | large
            create-bindings-dir              | false
            create-journal-dir               | false
            journal-lock-acquisition-timeout | 1000
            journal-lock-monitor-timeout     | 1000
            journal-lock-monitor-max-retries | 3
            node-manager-lock-directory      | /var/lock
            configuration-file-refresh-period | 5000
            graceful-shutdown-enabled        | true
            graceful-shutdown-timeout        | 60000
            resolve-protocols                | false
            authentication-cache-size        | 1000
            authorization-cache-size         | 1000
            security-invalidation-interval   | 10000
            """;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', emptyValue = "", nullValues = "none", textBlock = SAMPLES)
    void unsupportedElementIsReportedWithItsLineNumber(String path, String value) throws IOException {
        var names = path.split("/", -1);
        var inner = "<" + names[names.length - 1] + ">" + (value == null ? "" : value) + "</" + names[names.length - 1]
                + ">";
        var xml = read("\n" + (names.length == 1 ? inner : "<" + names[0] + ">" + inner + "</" + names[0] + ">"));
        var answer = UnsupportedSetting.ALL.stream()
                .filter(candidate -> candidate.elements().contains(path))
                .findFirst()
                .orElseThrow();

        var refused = UnsupportedElements.rejected(xml.core());
        xml.removeIgnoredElements();

        assertThat(answer.isRefused() ? refused : xml.ignoredElements())
                .singleElement()
                .asString()
                .isEqualTo(xml.file() + " line 2: <" + names[names.length - 1] + ">: " + answer.adviceForXml());
        assertThat(xml.core().getElementsByTagName(path).getLength())
                .isEqualTo(answer.isRefused() && names.length == 1 ? 1 : 0);
    }

    @Test
    void everyUnsupportedElementHasASample() {
        var samples = SAMPLES.lines().map(line -> line.split("\\|", -1)[0].strip());

        assertThat(samples)
                .containsExactlyInAnyOrderElementsOf(UnsupportedSetting.ALL.stream()
                        .flatMap(answer -> answer.elements().stream())
                        .toList());
    }

    /** Fails after an Artemis upgrade until the new schema elements have been reviewed. */
    @Test
    void everyElementOfTheSchemaIsKnown() throws Exception {
        var schema = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(XMLUtil.findResource("schema/artemis-configuration.xsd").toString());
        var all = new TreeSet<String>();
        collect(schema.getDocumentElement(), "", all);
        var known = new TreeSet<String>();
        for (var line : Files.readAllLines(Path.of("src/test/resources/artemis-instance/as-in-artemis.txt"))) {
            var owner = line.substring(0, line.indexOf(':') + 1).replace(":", "/");
            if (!line.startsWith("#")) {
                Arrays.stream(line.substring(owner.length()).strip().split(" ", -1))
                        .forEach(name -> known.add(owner + name));
            }
        }
        UnsupportedSetting.ALL.stream()
                .flatMap(answer -> answer.elements().stream())
                .forEach(name -> known.add(CORE + name));
        known.remove(CORE + "store/database-store");

        assertThat(all).isEqualTo(known);
    }

    /** Adds each element as {@code owner/name}, where the owner is a named type or element of the schema. */
    private static void collect(Element of, String owner, Set<String> found) {
        for (var child = of.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child instanceof Element part) {
                var name = part.getAttribute("name") + part.getAttribute("ref");
                var isElement = "element"
                        .equals(
                                part.getLocalName() == null
                                        ? part.getTagName().replaceFirst(".*:", "")
                                        : part.getLocalName());
                if (isElement && !owner.isEmpty()) {
                    found.add(owner + "/" + name);
                }
                var isOwner = part.hasAttribute("name") && (isElement || owner.isEmpty());
                collect(part, isOwner ? (owner.isEmpty() ? name : owner + "/" + name) : owner, found);
            }
        }
    }

    @Test
    void documentationListsTheSameElements() throws IOException {
        var rows = new LinkedHashSet<String>();
        for (var answer : UnsupportedSetting.ALL) {
            var names = answer.elements().stream().map(name -> "`" + name + "`").collect(Collectors.joining(", "));
            rows.add("| " + names + " | " + (answer.isRefused() ? "refused" : "passed over") + " | "
                    + answer.adviceForXml() + " |");
        }

        assertThat(Files.readAllLines(Path.of("..", "docs", "migration", "from-artemis.md")).stream()
                        .filter(line -> line.contains("| refused |") || line.contains("| passed over |")))
                .containsExactlyElementsOf(rows);
    }

    @Test
    void shippedBrokerXmlHasNoErrorsOrIgnoredElements() {
        var own = BrokerXml.read(Path.of("..", "etc", "broker.xml"), directory);

        own.removeIgnoredElements();

        assertThat(own.faults()).isEmpty();
        assertThat(own.ignoredElements()).isEmpty();
    }

    private BrokerXml read(String elements) throws IOException {
        var file = directory.resolve("broker.xml");
        Files.writeString(
                file, "<configuration><core xmlns=\"urn:activemq:core\">" + elements + "</core></configuration>");
        return BrokerXml.read(file, directory);
    }
}
