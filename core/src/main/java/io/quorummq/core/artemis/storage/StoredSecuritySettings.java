/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.storage;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.persistence.config.PersistedSecuritySetting;
import org.apache.activemq.artemis.core.security.Role;
import org.apache.activemq.artemis.core.settings.impl.HierarchicalObjectRepository;
import org.apache.activemq.artemis.utils.SecurityFormatter;

/** Reads the security settings that management clients have stored, and denies whatever an unreadable one might deny. */
public record StoredSecuritySettings(Configuration configuration) {
    public static Set<Role> rolesOf(PersistedSecuritySetting stored) {
        return SecurityFormatter.createSecurity(
                stored.getSendRoles(),
                stored.getConsumeRoles(),
                stored.getCreateDurableQueueRoles(),
                stored.getDeleteDurableQueueRoles(),
                stored.getCreateNonDurableQueueRoles(),
                stored.getDeleteNonDurableQueueRoles(),
                stored.getManageRoles(),
                stored.getBrowseRoles(),
                stored.getCreateAddressRoles(),
                stored.getDeleteAddressRoles());
    }

    void requireValid(String match) {
        new HierarchicalObjectRepository<Set<Role>>(configuration.getWildcardConfiguration()).addMatch(match, Set.of());
    }

    /** Returns the readable settings, followed by settings without roles that override them. */
    List<PersistedSecuritySetting> denying(List<String> unreadableMatches, List<PersistedSecuritySetting> readable) {
        var settings = new ArrayList<>(readable);
        unreadableMatches.stream()
                .flatMap(match -> substitutesFor(match, readable))
                .forEach(match -> settings.add(
                        new PersistedSecuritySetting(match, "", "", "", "", "", "", "", "", "", "", "", "")));
        return settings;
    }

    /** An invalid match may have meant any address with its prefix, and may have taken precedence over any other match. */
    private Stream<String> substitutesFor(String match, List<PersistedSecuritySetting> readable) {
        try {
            requireValid(match);
            return Stream.of(match);
        } catch (IllegalArgumentException invalid) {
            var wildcards = configuration.getWildcardConfiguration();
            var prefix = prefixOf(match);
            var others = Stream.concat(
                    configuration.getSecurityRoles().keySet().stream(),
                    readable.stream().map(setting -> setting.getAddressMatch().toString()));
            return Stream.concat(
                    Stream.of(prefix + wildcards.getAnyWords()),
                    others.filter(other -> other.startsWith(prefix)
                            || (other.contains(wildcards.getSingleWordString())
                                    && prefix.startsWith(prefixOf(other)))));
        }
    }

    /** Returns the leading words that have no special characters, each with its delimiter. */
    private String prefixOf(String match) {
        var delimiter = Pattern.quote(configuration.getWildcardConfiguration().getDelimiterString());
        var words = Pattern.compile("(?:[\\w-]+" + delimiter + ")++").matcher(match);
        return words.lookingAt() ? words.group() : "";
    }
}
