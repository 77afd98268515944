/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.login;

import static javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag.REQUIRED;
import static javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag.REQUISITE;
import static javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag.SUFFICIENT;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import javax.security.auth.login.AppConfigurationEntry;

/** One login module of a JAAS domain, and the file and line that declare it. */
public record LoginModuleEntry(String place, String domain, AppConfigurationEntry entry) {
    private static final String FILE_OPTION = "org.apache.activemq.jaas.properties.";
    private static final Set<String> NEUTRAL = Set.of("AuditLoginModule", "PrincipalConversionLoginModule");

    /** Returns the module's class name without its package. */
    public String name() {
        var name = entry.getLoginModuleName();
        return name.substring(name.lastIndexOf('.') + 1);
    }

    public String describe(String text) {
        return place + ": " + name() + ": " + text;
    }

    /** Returns whether the module neither accepts nor rejects a user. */
    public boolean isNeutral() {
        return NEUTRAL.contains(name());
    }

    /** Returns whether this is Artemis' module for user and role files. */
    public boolean readsUserFiles() {
        return name().equals("PropertiesLoginModule");
    }

    /** Returns the directory against which the module resolves its files. */
    public Path baseDirectory(Path home) {
        return home.resolve(Objects.toString(entry.getOptions().get("baseDir"), "etc"));
    }

    /**
     * Resolves the {@code user} or {@code role} file as Artemis does: relative to {@code baseDir}, with the option's name
     * as the default file name.
     */
    public Path file(String option, Path home) {
        var name = Objects.toString(entry.getOptions().get(FILE_OPTION + option), option);
        return Path.of(baseDirectory(home).toString(), name).normalize();
    }

    /**
     * Returns another module that users of the module at this index also have to pass, if there is one. JAAS stops at the
     * first sufficient module that succeeds.
     */
    public static Optional<LoginModuleEntry> alsoRequired(List<LoginModuleEntry> modules, int index) {
        var end = modules.get(index).entry().getControlFlag().equals(SUFFICIENT) ? index : modules.size();
        return IntStream.range(0, end)
                .filter(other -> other != index)
                .mapToObj(modules::get)
                .filter(other ->
                        Set.of(REQUIRED, REQUISITE).contains(other.entry().getControlFlag()))
                .filter(other -> !other.isNeutral())
                .findFirst();
    }
}
