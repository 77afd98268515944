/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class MainTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final CommandLine line =
            Main.commandLine().setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));

    @Test
    void everyCommandAndSubcommandHasHelpText() {
        assertHasHelp(line, "quorummq");
    }

    private void assertHasHelp(CommandLine command, String name) {
        var usage = command.getUsageMessage();
        assertThat(usage).as(name).contains("--help");
        assertThat(command.getCommandSpec().usageMessage().description())
                .as(name)
                .isNotEmpty();
        command.getSubcommands().forEach((sub, subCommand) -> {
            if (!"help".equals(sub)) {
                assertHasHelp(subCommand, name + " " + sub);
            }
        });
    }

    @Test
    void commandsMatchDocumentation() {
        assertThat(line.getSubcommands())
                .containsOnlyKeys(
                        "run",
                        "create",
                        "demo",
                        "queue",
                        "send",
                        "receive",
                        "message",
                        "quarantine",
                        "topic",
                        "subscription",
                        "publish",
                        "trace",
                        "connections",
                        "definitions",
                        "credential",
                        "tenant",
                        "cluster",
                        "shard",
                        "config",
                        "backup",
                        "restore",
                        "standby",
                        "plugins",
                        "import",
                        "bench",
                        "check",
                        "class-archive",
                        "completion",
                        "status",
                        "version",
                        "help");
        assertThat(line.getCommandSpec().subcommands())
                .hasEntrySatisfying(
                        "credential",
                        credential -> assertThat(credential.getSubcommands()).containsKeys("add", "list", "remove"))
                .hasEntrySatisfying(
                        "cluster",
                        cluster -> assertThat(cluster.getSubcommands())
                                .containsKeys("status", "add", "remove", "replace", "transfer", "verify"));
    }

    @Test
    void missingCommandIsUsageError() {
        assertThat(line.execute()).isEqualTo(2);
        assertThat(err.toString()).contains("quorummq: missing command").contains("--help");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        qeue list             | 'quorummq' has no command qeue (did you mean queue?); allowed: run, create
        start                 | 'quorummq' has no command start (did you mean run?)
        send q x --delay 5y   | Invalid value for option '--delay': '5y'; allowed: seconds, or a duration
        receive q --wait 1m   | --wait=60, allowed: 0 to 30
        receive q --follow --output f | --follow cannot be combined with --output
        queue lst             | 'quorummq queue' has no command lst (did you mean list?); allowed:
        queue list --jsn      | 'quorummq queue list' has no option --jsn (did you mean --json?)
        queue list --jsn=key  | 'quorummq queue list' has no option --jsn (did you mean --json?)
        send q hello world    | 'quorummq send' got the unexpected argument 'world'; a value that contains spaces must be quoted
        help queue sett       | 'quorummq queue' has no command sett (did you mean set?); allowed:
        queue set q maxMsgSize | maxMsgSize has no value; expected: maxMsgSize=VALUE
        """)
    void reportsUnknownArgumentWithSuggestion(String words, String told) {
        assertThat(line.execute(words.split(" "))).isEqualTo(2);
        assertThat(err.toString()).startsWith("quorummq: " + told);
    }

    @Test
    void helpListsEveryCommandOnceUnderItsTask() {
        assertThat(line.execute("--help")).isZero();
        assertThat(out.toString())
                .containsSubsequence("Run a node:", "  run ", "Queues and topics:", "  send ", "Examples:");
        assertThat(line.getSubcommands().keySet())
                .allSatisfy(name -> assertThat(out.toString()).containsOnlyOnce("\n  " + name + " "));
    }

    @Test
    void versionCommandPrintsWhatTheOptionPrints() {
        assertThat(line.execute("version")).isZero();
        var ofCommand = out.toString();
        line.execute("--version");

        assertThat(ofCommand).startsWith("quorummq ");
        assertThat(out).hasToString(ofCommand + ofCommand);
    }

    @Test
    void helpAcceptsSubcommandPath() {
        assertThat(line.execute("help", "queue", "set")).isZero();
        assertThat(out.toString()).startsWith("Usage: quorummq queue set");
    }

    @Test
    void completionScriptContainsCommandsAndOptions() {
        assertThat(line.execute("completion")).isZero();
        assertThat(out.toString()).startsWith("#!").contains("credential").contains("--port-offset");
    }
}
