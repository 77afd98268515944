/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.Placeholders;
import io.quorummq.core.file.FileFailure;
import io.quorummq.core.file.TextFile;
import java.io.IOException;
import java.io.StreamTokenizer;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.security.auth.login.Configuration;

/** Reads a JAAS {@code login.config} with the JDK's parser, which is also the one that Artemis uses. */
public final class LoginConfig {
    public static final String FILE = "login.config";

    private LoginConfig() {}

    /**
     * Returns the modules of all domains, in file order.
     *
     * @param home the instance directory, against which placeholders are resolved
     * @throws ConfigurationException if the file cannot be read or parsed
     */
    public static List<LoginModuleEntry> read(Path file, Path home) {
        try {
            var text = new Placeholders(home).fill(TextFile.read(file).replace("${/}", "/"));
            var configuration = parse(file, text);
            var modules = new ArrayList<LoginModuleEntry>();
            moduleLines(text).forEach((domain, lines) -> {
                var entries = configuration.getAppConfigurationEntry(domain);
                for (var i = 0; entries != null && i < entries.length; i++) {
                    var place = i < lines.size() ? file + " line " + lines.get(i) : file.toString();
                    modules.add(new LoginModuleEntry(place, domain, entries[i]));
                }
            });
            return modules;
        } catch (IOException e) {
            throw new ConfigurationException(file + " cannot be read: " + FileFailure.text(e), e);
        } catch (NoSuchAlgorithmException e) {
            var reason =
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage());
            throw new ConfigurationException(file + " cannot be parsed: " + reason.replaceAll("\\s+", " "), e);
        }
    }

    /**
     * Parses the text, using a temporary copy if it differs from the file. The JDK's parser reads only files, and it
     * fails on placeholders that the Artemis start script would have set.
     */
    private static Configuration parse(Path file, String text) throws IOException, NoSuchAlgorithmException {
        var bytes = text.getBytes(UTF_8);
        if (Arrays.equals(bytes, Files.readAllBytes(file))) {
            return parse(file);
        }
        var copy = Files.createTempFile("quorummq-login", ".config");
        try {
            return parse(Files.write(copy, bytes));
        } finally {
            Files.delete(copy);
        }
    }

    private static Configuration parse(Path file) throws NoSuchAlgorithmException {
        return Configuration.getInstance("JavaLoginConfig", new URIParameter(file.toUri()));
    }

    /**
     * Returns the line numbers of the modules in each domain. The JDK's parser can neither list domains nor report line
     * numbers.
     */
    private static Map<String, List<Integer>> moduleLines(String text) throws IOException {
        var tokens = new StreamTokenizer(new StringReader(text));
        "$_-*".chars().forEach(character -> tokens.wordChars(character, character));
        tokens.slashSlashComments(true);
        tokens.slashStarComments(true);
        var domains = new LinkedHashMap<String, List<Integer>>();
        var lines = new ArrayList<Integer>();
        var isInDomain = false;
        var previous = 0;
        for (; tokens.nextToken() != StreamTokenizer.TT_EOF; previous = tokens.ttype) {
            if (tokens.ttype == '{' || tokens.ttype == '}') {
                isInDomain = tokens.ttype == '{';
            } else if (tokens.sval != null && !isInDomain) {
                lines = new ArrayList<>();
                domains.put(tokens.sval, lines);
            } else if (tokens.sval != null && (previous == '{' || previous == ';')) {
                lines.add(tokens.lineno());
            }
        }
        return domains;
    }
}
