/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.control.metadata.ArtemisUsers;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.ConfigFinding;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.file.PropertiesFile.Entry;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads the users that Artemis accepted from the files in {@code etc/}, and reports any differences between the logins
 * that QuorumMQ and Artemis accept.
 */
public final class UserMigration {
    private static final int NAMES_MAX = 20;

    private final InstanceDirectory home;
    private final LoginModules modules;
    private final Map<String, Credential> users = new LinkedHashMap<>();
    private final Set<Entry> roleLines = new LinkedHashSet<>();
    private final Set<ConfigFinding> ofFiles = new LinkedHashSet<>();

    /**
     * Reads the current user files. If there are none, there are no users.
     *
     * @param random generates salts for passwords that can be stored only as a hash
     * @param hasExternalLogins whether to read only the files that {@link UserImport} covers
     * @throws ConfigurationException if an active {@code artemis-users.properties} or
     *     {@code artemis-roles.properties} has an invalid line
     */
    public UserMigration(InstanceDirectory home, SecureRandom random, boolean hasExternalLogins) {
        this.home = home;
        this.modules = new LoginModules(
                home, file -> !hasExternalLogins || UserImport.of(home).covers(file));
        for (var files : modules.active()) {
            var lines = files.roleLines(ofFiles::add);
            roleLines.addAll(lines);
            files.credentials(lines, random, ofFiles::add).forEach((name, user) -> {
                if (users.putIfAbsent(name, user) != null) {
                    ofFiles.add(ConfigFinding.warning(files.users() + ": user " + name
                            + " is not imported from this file, because an earlier login module also defines it"));
                }
            });
        }
    }

    public ArtemisUsers users() {
        var names = modules.active().stream()
                .map(files -> ArtemisUsers.nameOf(files.users(), home.directory()))
                .toList();
        return new ArtemisUsers(List.copyOf(users.values()), names);
    }

    /**
     * Returns the differences between the logins that QuorumMQ accepts and those that Artemis accepted.
     *
     * @param hasPermissions whether the broker configuration has security settings
     * @param hasExternalLogins whether the login modules whose users are not imported are run
     */
    public List<ConfigFinding> findings(boolean hasPermissions, boolean hasExternalLogins) {
        var findings = new ArrayList<>(modules.findings(hasExternalLogins));
        findings.addAll(ofFiles);
        roleLines.forEach(line -> findings.addAll(reviewMembers(line)));
        var usual = UserFiles.defaultsIn(home);
        if (modules.isInactive(usual.users()) && Files.exists(usual.users())) {
            findings.add(ConfigFinding.ignored(
                    usual.users() + ": its users are not imported, because no active login module names this file"));
        }
        if (modules.state() == LoginModules.State.ABSENT && !users.isEmpty()) {
            findings.add(unverified(usual));
        }
        if (!hasPermissions && !users.isEmpty()) {
            findings.add(ConfigFinding.warning(home.brokerXml()
                    + ": there are no security settings, so the roles of the imported users grant nothing."
                    + " Add the settings, or run 'quorummq credential set ID --role " + Credential.FULL_ACCESS
                    + "' for: " + names(users.keySet())));
        }
        return findings;
    }

    /** Only {@code create --from} can know that the Artemis instance had no login configuration either. */
    private ConfigFinding unverified(UserFiles usual) {
        var text = usual.users() + ": there is no login.config to verify that Artemis accepted these users: "
                + names(users.keySet()) + ". Copy login.config and bootstrap.xml of the Artemis instance to "
                + home.etc() + " and run 'quorummq check'";
        return UserImport.of(home).isFromArtemis()
                ? ConfigFinding.warning(text)
                : ConfigFinding.error(text + ", or review the users yourself and remove this file");
    }

    private List<ConfigFinding> reviewMembers(Entry role) {
        var findings = new ArrayList<ConfigFinding>();
        var members = UserFiles.members(role);
        var unknown = members.stream().filter(name -> !users.containsKey(name)).toList();
        if (!unknown.isEmpty()) {
            findings.add(ConfigFinding.warning(
                    role.place() + ": role " + role.name() + " lists members that are not users: " + names(unknown)));
        }
        var verbatim = List.of(role.value().split(",", -1));
        var padded = members.stream()
                .filter(name -> users.containsKey(name) && !verbatim.contains(name))
                .toList();
        if (!padded.isEmpty()) {
            findings.add(
                    ConfigFinding.warning(role.place() + ": role " + role.name() + " is granted to members that Artemis"
                            + " did not recognize, because of a space beside the name: " + names(padded)));
        }
        return findings;
    }

    private static String names(Collection<String> names) {
        return names.stream().limit(NAMES_MAX).collect(Collectors.joining(", "))
                + (names.size() > NAMES_MAX ? " and " + (names.size() - NAMES_MAX) + " more" : "");
    }
}
