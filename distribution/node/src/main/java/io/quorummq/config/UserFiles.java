/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.ConfigFinding;
import io.quorummq.core.artemis.login.LoginFiles;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.credential.HashedKey;
import io.quorummq.core.file.PropertiesFile;
import io.quorummq.core.file.PropertiesFile.Entry;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The two files of an Artemis {@code PropertiesLoginModule}, with lines {@code user = password} and {@code role = user,user}. */
record UserFiles(Path users, Path roles) {
    private static final String USUAL_USERS = "artemis-users.properties";
    private static final String USUAL_ROLES = "artemis-roles.properties";

    /** Matches the passwords that can be used with every protocol and to sign CMQ requests. */
    private static final Pattern CLEAR = Pattern.compile("[\\x21-\\x7e]{1,256}");

    /** Returns the default files, which {@code artemis create} writes. */
    static UserFiles defaultsIn(InstanceDirectory home) {
        return new UserFiles(home.etc().resolve(USUAL_USERS), home.etc().resolve(USUAL_ROLES));
    }

    /** Returns the users listed in a line of the role file. */
    static List<String> members(Entry role) {
        return LoginFiles.members(role.value());
    }

    /** Returns the warnings about files that a login module reads, instead of being imported. */
    List<ConfigFinding> reviewForLoginModule() {
        var findings = new ArrayList<ConfigFinding>();
        for (var file : List.of(users, roles)) {
            var lines = new HashMap<String, Entry>();
            try {
                for (var line : PropertiesFile.read(file)) {
                    var earlier = lines.put(line.name(), line);
                    if (earlier != null) {
                        findings.add(ConfigFinding.warning(earlier.place() + ": has no effect, because line "
                                + line.line() + " defines " + line.name() + " again"));
                    }
                }
            } catch (ConfigurationException reportedAsADefectOfTheModule) {
                // An unreadable file has no repeated names.
            }
        }
        return findings;
    }

    /** Returns the effective lines of the role file. If a role is defined more than once, the last definition wins. */
    List<Entry> roleLines(Consumer<ConfigFinding> findings) {
        var lines = new LinkedHashMap<String, Entry>();
        forEachLine(roles, findings, line -> {
            // This throws if the role name is invalid.
            var _ = new Credential("any", "key").withRoles(List.of(line.name()));
            var earlier = lines.put(line.name(), line);
            if (earlier != null) {
                findings.accept(ConfigFinding.warning(earlier.place() + ": has no effect, because line " + line.line()
                        + " defines role " + line.name() + " again"));
            }
        });
        return List.copyOf(lines.values());
    }

    /**
     * Returns the users by name, with the roles that the given lines assign to them.
     *
     * @param random generates salts for passwords that can be stored only as a hash
     */
    Map<String, Credential> credentials(List<Entry> roleLines, SecureRandom random, Consumer<ConfigFinding> findings) {
        var rolesOfUser = new HashMap<String, Set<String>>();
        for (var role : roleLines) {
            members(role)
                    .forEach(user -> rolesOfUser
                            .computeIfAbsent(user, any -> new TreeSet<>())
                            .add(role.name()));
        }
        var credentials = new LinkedHashMap<String, Credential>();
        forEachLine(users, findings, line -> {
            // An earlier password must not stay valid if this line is skipped.
            credentials.remove(line.name());
            credentials.put(
                    line.name(),
                    new Credential(line.name(), key(line.value(), random))
                            .withRoles(rolesOfUser.getOrDefault(line.name(), Set.of())));
        });
        return credentials;
    }

    private static String key(String password, SecureRandom random) {
        if (password.isEmpty()) {
            throw new CredentialException("expected a user name followed by = and a password, or a hash as written by"
                    + " 'artemis user add'");
        }
        if (password.startsWith("ENC(") && !HashedKey.isHashed(password)) {
            throw new CredentialException(
                    "expected a hash of the form ENC(iterations:salt:hash) with hexadecimal salt and"
                            + " hash, as written by 'artemis user add'");
        }
        return CLEAR.matcher(password).matches() ? password : HashedKey.hashPassword(password, random);
    }

    private static void forEachLine(Path file, Consumer<ConfigFinding> findings, Consumer<Entry> action) {
        List<Entry> lines = List.of();
        try {
            lines = PropertiesFile.read(file);
        } catch (ConfigurationException e) {
            reject(file, e, findings);
        }
        for (var line : lines) {
            try {
                action.accept(line);
            } catch (CredentialException e) {
                reject(file, new ConfigurationException(line.place() + ": " + e.getMessage(), e), findings);
            }
        }
    }

    /** Reports an error in a file. With one in a file of a default name, no users are read at all. */
    private static void reject(Path file, ConfigurationException fault, Consumer<ConfigFinding> findings) {
        if (file.endsWith(USUAL_USERS) || file.endsWith(USUAL_ROLES)) {
            throw fault;
        }
        findings.accept(ConfigFinding.error(fault.getMessage() + "; it is not imported"));
    }
}
