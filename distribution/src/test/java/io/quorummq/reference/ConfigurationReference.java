/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Renders the configuration reference. The code has no descriptions of its keys, so they come from a data file whose
 * keys and defaults must match the code and {@code etc/broker.xml}.
 */
final class ConfigurationReference {
    private static final String DATA = "distribution/src/test/resources/reference/configuration-keys.txt";
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^:}]+):(.*)}");

    private ConfigurationReference() {}

    static Map<String, String> sections() throws IOException {
        var sections = new TreeMap<String, String>();
        for (var plugin : PluginModel.ALL) {
            var keys = documentedKeys(plugin);
            var brokerXml = plugin.brokerXmlValues();
            assertThat(keys.stream().map(DocumentedKey::name))
                    .as("Keys of %s. Edit %s to match the code", plugin.name(), DATA)
                    .containsExactlyInAnyOrderElementsOf(plugin.keys());
            var rows = keys.stream()
                    .map(key -> row(plugin, key, brokerXml.getOrDefault(key.name(), key.value())))
                    .toList();
            sections.put(plugin.name(), Markdown.table(List.of("Key", "Default", "Range", "Description"), rows));
        }
        return sections;
    }

    private static List<DocumentedKey> documentedKeys(PluginModel plugin) throws IOException {
        var keys = new ArrayList<DocumentedKey>();
        var section = "";
        for (var line : Files.readAllLines(Path.of("..", DATA))) {
            if (line.startsWith("[")) {
                section = line;
            } else if (section.equals("[" + plugin.name() + "]") && !line.isBlank() && !line.startsWith("#")) {
                var cells = line.split(" *\\| *", 4);
                assertThat(cells).as("columns of a line in %s", DATA).hasSize(4);
                keys.add(new DocumentedKey(cells[0], cells[1], cells[2], cells[3]));
            }
        }
        return keys;
    }

    private static List<String> row(PluginModel plugin, DocumentedKey key, String inBrokerXml) {
        var placeholder = PLACEHOLDER.matcher(inBrokerXml);
        var hasPlaceholder = placeholder.matches();
        assertThat(plugin.isDefault(key.name(), key.value()))
                .withFailMessage(
                        "The default of %s in %s is not %s with a heap of 1 GB. Edit %s to match the code.",
                        key.name(), plugin.name(), key.value(), DATA)
                .isTrue();
        assertThat(hasPlaceholder ? placeholder.group(2) : inBrokerXml)
                .as("Default of %s in etc/broker.xml, which must match %s", key.name(), DATA)
                .isEqualTo(key.value());
        var description = key.description()
                + (hasPlaceholder ? " Placeholder: " + Markdown.code(placeholder.group(1)) + "." : "");
        return List.of(Markdown.code(key.name()), defaultText(plugin, key), plugin.range(key.name()), description);
    }

    private static String defaultText(PluginModel plugin, DocumentedKey key) {
        if (key.value().isEmpty()) {
            return key.note().isEmpty() ? "None" : key.note();
        }
        if (plugin.dependsOnHeap(key.name(), key.value())) {
            return (key.note() + " (" + key.value() + " with a 1 GB heap)").strip();
        }
        return key.value() + (key.note().isEmpty() ? "" : " (" + key.note() + ")");
    }

    private record DocumentedKey(String name, String value, String note, String description) {}
}
