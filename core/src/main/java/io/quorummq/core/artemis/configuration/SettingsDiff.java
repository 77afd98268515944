/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The differences between the live settings of two documents, with passwords hidden. Each address, divert or other
 * entry that is added ({@code +}), removed ({@code -}) or changed ({@code ~}) has one line, which is followed by indented
 * lines for its settings.
 */
public record SettingsDiff(List<String> lines) {
    private static final String INDENT = "    ";

    public SettingsDiff {
        lines = List.copyOf(lines);
    }

    /** Compares two documents. The result has no lines only if their live settings have the same text. */
    public static SettingsDiff between(BrokerDocument before, BrokerDocument after) {
        var older = entries(before);
        var newer = entries(after);
        var labels = new LinkedHashSet<>(older.keySet());
        labels.addAll(newer.keySet());
        var lines = new ArrayList<String>();
        for (var label : labels) {
            var was = older.getOrDefault(label, Map.of());
            var is = newer.getOrDefault(label, Map.of());
            if (!older.containsKey(label)) {
                lines.add("+ " + label);
            } else if (!newer.containsKey(label)) {
                lines.add("- " + label);
            } else if (!was.keySet().equals(is.keySet())) {
                lines.add("~ " + label);
            }
            lines.addAll(missing("- ", was, is));
            lines.addAll(missing("+ ", is, was));
        }
        if (lines.isEmpty()) {
            before.liveSectionsChangedIn(after).forEach(section -> lines.add("~ order within " + section));
        }
        return new SettingsDiff(lines);
    }

    private static List<String> missing(String sign, Map<String, String> settings, Map<String, String> from) {
        return settings.entrySet().stream()
                .filter(setting -> !from.containsKey(setting.getKey()))
                .map(setting -> INDENT + sign + setting.getValue())
                .toList();
    }

    /** Returns the settings of each entry. A setting maps its real text to the text that is displayed. */
    private static Map<String, Map<String, String>> entries(BrokerDocument document) {
        var entries = new LinkedHashMap<String, Map<String, String>>();
        for (var section : document.liveSettings().core().children()) {
            for (var entry : section.children()) {
                var real = settingsOf(entry);
                var shown = settingsOf(SecretMask.applyTo(entry));
                var settings = entries.computeIfAbsent(entry.label(), label -> new LinkedHashMap<>());
                for (var i = 0; i < real.size(); i++) {
                    settings.put(real.get(i), shown.get(i));
                }
            }
        }
        return entries;
    }

    private static List<String> settingsOf(XmlElement entry) {
        var settings = new ArrayList<String>();
        entry.attributes().forEach((key, value) -> {
            if (!entry.label().equals(entry.name() + " " + value)) {
                settings.add(key + "=" + value);
            }
        });
        if (!entry.text().isEmpty()) {
            settings.add(entry.text());
        }
        entry.children().forEach(child -> flatten("", child, settings));
        return settings;
    }

    /** Adds one line for each innermost element, such as {@code anycast / queue name=orders / durable: true}. */
    private static void flatten(String parents, XmlElement element, List<String> settings) {
        var path = parents
                + element.name()
                + element.attributes().entrySet().stream()
                        .map(attribute -> " " + attribute.getKey() + "=" + attribute.getValue())
                        .collect(Collectors.joining());
        if (element.children().isEmpty()) {
            settings.add(element.text().isEmpty() ? path : path + ": " + element.text());
        }
        element.children().forEach(child -> flatten(path + " / ", child, settings));
    }

    /** Returns the entries that differ on one line, without their settings. */
    public String summary() {
        return lines.stream().filter(line -> !line.startsWith(INDENT)).collect(Collectors.joining(", "));
    }
}
