/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the commands of a page in {@code docs/operations} in this process, and confirms whatever they ask.
 *
 * @param directory takes the place of {@code /srv}
 * @param replacements the texts that stand for the test's own nodes, ports and times
 */
public record Runbook(Path directory, Map<String, String> replacements) {
    private static final String INSTALLATION = "quorummq.app";
    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

    /** Runs one code block of a section, and returns its output. Every command but a status must succeed. */
    public String run(String page, String section, int block) throws IOException {
        var commands = block(page, section, block);
        var output = new StringBuilder();
        var before = System.setProperty(
                INSTALLATION, Path.of("..").toAbsolutePath().normalize().toString());
        try {
            commands.lines().map(this::adapt).forEach(command -> output.append(run(command)));
        } finally {
            if (before == null) {
                System.clearProperty(INSTALLATION);
            } else {
                System.setProperty(INSTALLATION, before);
            }
        }
        return output.toString();
    }

    /** Returns the text of one code block of a section. */
    public static String block(String page, String section, int block) throws IOException {
        var text = Files.readString(Path.of("../docs/operations", page));
        var body = Stream.of(text.split("(?m)^## ", -1))
                .filter(part -> part.startsWith(section + "\n"))
                .findAny()
                .orElseThrow();
        return BLOCK.matcher(body).results().toList().get(block).group(1);
    }

    /** Replaces in one pass, so that no replacement is replaced again. */
    private String adapt(String command) {
        var texts =
                Stream.concat(replacements.keySet().stream(), Stream.of("/srv")).map(Pattern::quote);
        var adapted = Pattern.compile(texts.collect(Collectors.joining("|")))
                .matcher(command)
                .replaceAll(found ->
                        Matcher.quoteReplacement(replacements.getOrDefault(found.group(), directory.toString())));
        return command.matches("quorummq (backup|shard recover) .*") ? adapted + " --yes" : adapted;
    }

    private static String run(String command) {
        var words = command.substring("quorummq ".length()).split(" ", -1);
        var out = new StringWriter();
        var exitCode = Main.commandLineFor(words)
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(out, true))
                .execute(words);
        assertThat(exitCode).as("%s%n%s", command, out).isBetween(0, command.contains(" status ") ? 1 : 0);
        return out.toString();
    }
}
