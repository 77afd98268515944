/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.login.LoginModuleEntry;
import io.quorummq.core.file.PropertiesFile;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Examines the options of one login module. It reads local files, but contacts no server. */
record LoginModuleReview(LoginModuleEntry module, InstanceDirectory home) {
    private static final List<String> FILE_OPTIONS = List.of(
            "org.apache.activemq.jaas.textfiledn.user",
            "org.apache.activemq.jaas.textfiledn.role",
            "org.apache.activemq.jaas.kubernetes.role");

    /** Artemis' module has no defaults for these, and fails with a NullPointerException without them. */
    private static final List<String> LDAP_OPTIONS =
            List.of("initialContextFactory", "connectionProtocol", "authentication");

    private static final Pattern REMOTE_HTTP =
            Pattern.compile("(?i)http://(?!(localhost|127(\\.\\d{1,3}){3}|\\[::1])([:/]|$))");

    /** Describes the options that make the module unsafe or unusable. */
    List<String> defects() {
        var defects = new ArrayList<String>();
        if (module.name().equals("OIDCLoginModule")) {
            reviewOidc(defects);
        }
        if (module.name().equals("LDAPLoginModule")) {
            reviewLdap(defects);
        }
        for (var name : FILE_OPTIONS) {
            if (!option(name).isEmpty() && filesNamed(option(name)).isEmpty()) {
                defects.add(
                        "the file " + option(name) + " does not exist in " + module.baseDirectory(home.directory()));
            }
        }
        for (var file : userFiles()) {
            try {
                PropertiesFile.read(file);
            } catch (ConfigurationException e) {
                defects.add(e.getMessage());
            }
        }
        return defects.stream().map(module::describe).toList();
    }

    private List<Path> userFiles() {
        return module.readsUserFiles()
                ? List.of(module.file("user", home.directory()), module.file("role", home.directory()))
                : FILE_OPTIONS.stream()
                        .flatMap(name -> filesNamed(option(name)).stream())
                        .toList();
    }

    private void reviewLdap(List<String> defects) {
        if (option("connectionURL").isEmpty()) {
            defects.add("connectionURL is missing");
            return;
        }
        var missing = LDAP_OPTIONS.stream()
                .filter(name -> !module.entry().getOptions().containsKey(name))
                .toList();
        if (!missing.isEmpty()) {
            defects.add("every login fails because these options are missing: " + String.join(", ", missing));
        }
    }

    private void reviewOidc(List<String> defects) {
        if (option("provider").isEmpty()) {
            defects.add("provider is missing");
        } else if (REMOTE_HTTP.matcher(option("provider")).lookingAt()) {
            defects.add("provider does not use HTTPS, so anyone on the network can replace its signing keys");
        }
        if (option("audience").isEmpty()) {
            defects.add("audience is missing, so tokens that were issued for any other application are accepted");
        }
        if (Boolean.parseBoolean(option("allowPlainJWT"))) {
            defects.add("allowPlainJWT is true, so anyone can log in with an unsigned token; remove the option");
        }
        var authority = option("caCertificate");
        if (!authority.isEmpty()
                && (!authority.startsWith("/") || filesNamed(authority).isEmpty())) {
            defects.add("caCertificate " + authority + " is not the absolute path of an existing file; the path may"
                    + " begin with ${artemis.instance}");
        }
    }

    /** Returns the existing files that any option names, because the options of a custom module are unknown. */
    List<Path> files() {
        return module.entry().getOptions().keySet().stream()
                .flatMap(name -> filesNamed(option(name)).stream())
                .toList();
    }

    private List<Path> filesNamed(String name) {
        try {
            var base = module.baseDirectory(home.directory());
            return Stream.of(Path.of(base.toString(), name), home.directory().resolve(name))
                    .map(Path::normalize)
                    .filter(Files::isRegularFile)
                    .limit(1)
                    .toList();
        } catch (InvalidPathException noFileName) {
            return List.of();
        }
    }

    private String option(String name) {
        return Objects.toString(module.entry().getOptions().get(name), "").strip();
    }
}
