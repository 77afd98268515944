/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.login;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.PropertiesFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.security.auth.Subject;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.spi.LoginModule;
import javax.security.auth.x500.X500Principal;
import org.apache.activemq.artemis.spi.core.security.jaas.PropertiesLoader.FileNameKey;
import org.apache.activemq.artemis.spi.core.security.jaas.PropertiesLoginModule;
import org.apache.activemq.artemis.spi.core.security.jaas.ReloadableProperties;
import org.apache.activemq.artemis.spi.core.security.jaas.TextFileCertificateLoginModule;

/**
 * Reads the user and role files of one login module in the forms in which people save them. Artemis assumes ISO 8859-1,
 * and takes a byte order mark, spaces and quotation marks as parts of the names. The class is thread-safe.
 */
public final class LoginFiles {
    private static final Pattern QUOTED = Pattern.compile("\"([^\"]*)\"|'([^']*)'");

    private final Map<Path, ReloadableProperties> loaded = new HashMap<>();

    /** Returns the users that a line of a role file lists. */
    public static List<String> members(String list) {
        return Stream.of(unquoted(list).split(",", -1))
                .map(LoginFiles::unquoted)
                .filter(member -> !member.isEmpty())
                .toList();
    }

    private static String unquoted(String text) {
        var value = text.strip();
        return QUOTED.matcher(value).matches()
                ? value.substring(1, value.length() - 1).strip()
                : value;
    }

    /** Returns a module that works like Artemis' {@code PropertiesLoginModule}. */
    LoginModule passwordModule() {
        return new PropertiesLoginModule() {
            @Override
            @SuppressWarnings("rawtypes") // As in Artemis.
            public ReloadableProperties load(String option, String fallback, Map options) {
                return read(new FileNameKey(option, fallback, options), option, UnaryOperator.identity());
            }
        };
    }

    /** Returns a module that works like Artemis' {@code TextFileCertificateLoginModule}. */
    LoginModule certificateModule() {
        return new TextFileCertificateLoginModule() {
            private boolean normalizes;

            // With {@code normalise}, Artemis would bypass {@link #load}.
            @Override
            public void initialize(
                    Subject subject, CallbackHandler handler, Map<String, ?> state, Map<String, ?> given) {
                var options = new HashMap<String, Object>(given);
                normalizes = Boolean.parseBoolean(String.valueOf(options.remove("normalise")));
                super.initialize(subject, handler, state, options);
            }

            @Override
            @SuppressWarnings("rawtypes") // As in Artemis.
            public ReloadableProperties load(String option, String fallback, Map options) {
                return read(new FileNameKey(option, fallback, options), option, value -> {
                    var name = unquoted(value);
                    return normalizes && !name.startsWith("/") ? new X500Principal(name).getName() : name;
                });
            }
        };
    }

    private synchronized ReloadableProperties read(FileNameKey key, String option, UnaryOperator<String> userValue) {
        var file = key.file().toPath();
        var known = loaded.get(file);
        if (known == null || key.isReload()) {
            // A role file may be left out if the roles come from elsewhere. A missing file is not a wrong password.
            var isOptional = option.endsWith(".role")
                    && (known == null || known.getProps().isEmpty());
            if (!isOptional && !Files.exists(file)) {
                throw new ConfigurationException(file + " does not exist");
            }
            known = new ReloadableProperties(key);
            for (var entry : PropertiesFile.read(file)) {
                var value = option.endsWith(".role")
                        ? String.join(",", members(entry.value()))
                        : userValue.apply(entry.value());
                known.getProps().setProperty(entry.name(), value);
            }
            loaded.put(file, known);
        }
        return known;
    }
}
