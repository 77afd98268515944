/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.artemis.security.AuthorizationPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.core.security.CheckType;
import org.apache.activemq.artemis.core.security.Role;

/**
 * A document that has only security settings. It depends on no placeholder, included file or {@code broker.properties}, so
 * another cluster can use it.
 */
public record SecuritySettingsXml(String text) {
    private static final String SECTION = "security-settings";

    /** Returns the settings that a configuration has read from the document, or empty if it has none or a plugin supplies them. */
    public static Optional<SecuritySettingsXml> of(BrokerConfiguration configuration, BrokerDocument document) {
        if (configuration.hasSecurityPlugin() || !configuration.hasPermissions()) {
            return Optional.empty();
        }
        var core = document.core();
        var settings = new TreeMap<>(configuration.artemis().getSecurityRoles())
                .entrySet().stream()
                        .map(setting -> element(
                                core,
                                "security-setting",
                                Map.of("match", setting.getKey()),
                                permissions(core, setting.getValue())))
                        .toList();
        return Optional.of(
                new SecuritySettingsXml(textOf(document, List.of(element(core, SECTION, Map.of(), settings)))));
    }

    /** Returns the live settings of a document, with these security settings in place of its own. */
    public String addedTo(BrokerDocument document) {
        var sections = new ArrayList<>(document.liveSettings().core().children());
        sections.removeIf(section -> section.name().equals(SECTION));
        sections.addAll(BrokerDocument.parse(text).core().children());
        return BrokerDocument.parse(textOf(document, sections)).liveSettings().text();
    }

    private static List<XmlElement> permissions(XmlElement core, Set<Role> roles) {
        var permissions = new ArrayList<XmlElement>();
        for (var type : CheckType.values()) {
            var names = roles.stream()
                    .filter(type::hasRole)
                    .map(Role::getName)
                    .sorted()
                    .collect(Collectors.joining(","));
            if (!names.isEmpty()) {
                var attributes = Map.of("type", AuthorizationPolicy.name(type), "roles", names);
                permissions.add(element(core, "permission", attributes, List.of()));
            }
        }
        return permissions;
    }

    private static XmlElement element(
            XmlElement core, String name, Map<String, String> attributes, List<XmlElement> children) {
        return new XmlElement(core.namespace(), name, attributes, "", children, core.location());
    }

    private static String textOf(BrokerDocument document, List<XmlElement> sections) {
        return document.root()
                .withChildren(List.of(document.core().withChildren(sections)))
                .xml();
    }
}
