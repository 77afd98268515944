/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.testing.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.testing.Checkout;
import io.quorummq.testing.LongGroup;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class GateReportTest {
    private final StringWriter out = new StringWriter();

    @TempDir
    Path root;

    @Test
    void timesAreReportedPerModuleAndPhaseAlthoughModulesOverlap() throws IOException {
        report("""
                23:59:00 [one] [INFO] --- maven-compiler-plugin:3.16.0:compile (default-compile) @ core ---
                23:59:10 [two] [INFO] --- maven-checkstyle-plugin:3.6.0:check (sizes) @ adapter ---
                23:59:13 [two] [INFO] You have 0 Checkstyle violations.
                23:59:40 [one] [INFO] --- maven-surefire-plugin:3.6.1:test (default-test) @ core ---
                what a test printed
                00:00:30 [two] [INFO] ------< io.quorummq:node >------
                00:01:00 [one] [INFO] Tests run: 1
                00:05:00 [main] [INFO] BUILD SUCCESS
                """);

        assertThat(out.toString().replaceAll(" +", " "))
                .contains("core 0 40 0 80 0 0 120", "adapter 3 0 0 0 0 0 3", "total 3 40 0 80 0 0 123");
    }

    @Test
    void thirtySlowestClassesAreListedInOrder() throws IOException {
        for (var seconds = 1; seconds <= 31; seconds++) {
            result("Takes" + seconds + "Test", seconds, "");
        }

        report("");

        assertThat(out.toString())
                .containsSubsequence("31  core", "Takes31Test", "Takes2Test")
                .doesNotContain("Takes1Test");
    }

    @Test
    void classOfTheGateThatDidNotRunFailsTheBuild() throws IOException {
        source("LongIT", "@LongGroup.Upgrade\nclass", "");
        source("Contract", "abstract class", "    @Test\n");
        source("Helper", "class", "");
        source("RanTest", "class", "");
        result("RanTest", 1, "");
        assertThat(report("")).isTrue();

        source("PartlyLongIT", "class", "    @LongGroup.Upgrade\n");
        source("UnboundIT", "class", "");
        source("Misnamed", "class", "    @Test\n");
        source("SkippedTest", "class", "");
        result("SkippedTest", 0, "<skipped/>");

        assertThat(report("")).isFalse();
        assertThat(out.toString()
                        .replaceFirst("(?s).*FAILED", "")
                        .replaceFirst("(?s)\n\n.*", "")
                        .lines()
                        .skip(1))
                .containsExactlyInAnyOrder("  a.PartlyLongIT", "  a.UnboundIT", "  a.Misnamed", "  a.SkippedTest");
    }

    @Test
    void everyLongGroupRequiresTheClassesWithItsAnnotation() throws IOException {
        source("GateTest", "class", "");
        result("GateTest", 1, "");
        for (var annotation : LongGroup.class.getClasses()) {
            var tags = annotation.getAnnotationsByType(Tag.class);
            var group = tags[tags.length - 1].value().substring(LongGroup.TAG_PREFIX.length());
            var name = annotation.getSimpleName();
            assertThat(report(group, "")).as("empty group").isFalse();
            source(name + "IT", "@LongGroup." + name + "\nclass", "");

            assertThat(report(""))
                    .as("the gate omits %s", group)
                    .isEqualTo(tags[0].value().equals("long"));
            assertThat(report(group, "")).as(group).isFalse();
            result(name + "IT", 1, "");
            assertThat(report(group, "")).as(group).isTrue();
        }
    }

    @Test
    void failuresRerunsAndLongOutagesAreListed() throws IOException {
        result("PortTest", 1, "<flakyError message='in use' type='java.net.BindException'/>");
        result(
                "WaitTest",
                1,
                "<error>lost\nat line 7</error><rerunFailure message='too slow' type='TimeoutException'/>");

        report("   0.0 s  seed 7, faults: starve heal\n  61.5 s  SLOW: starve: a client waited\n");

        assertThat(out.toString())
                .contains(
                        "a.PortTest.works passed the rerun after java.net.BindException: in use",
                        "a.WaitTest.works failed again with TimeoutException: too slow",
                        "a.WaitTest.works: lost\n  at line 7",
                        "  starve heal\n",
                        "SLOW: starve: a client waited");
    }

    private boolean report(String log) throws IOException {
        return report(LongGroup.GATE, log);
    }

    private boolean report(String level, String log) throws IOException {
        return new GateReport(new Checkout(root), level, log.lines().toList(), new PrintWriter(out, true)).print();
    }

    private void source(String name, String kind, String members) throws IOException {
        write("core/src/test/java/a/" + name + ".java", "package a;\n" + kind + " " + name + " {\n" + members + "}\n");
    }

    private void result(String name, int seconds, String outcome) throws IOException {
        write(
                "core/target/surefire-reports/TEST-a." + name + ".xml",
                "<testsuite name='a.%1$s' time='%2$d'><testcase name='works' classname='a.%1$s'>%3$s</testcase></testsuite>"
                        .formatted(name, seconds, outcome));
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text);
    }
}
