/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.logging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.properties.PropertiesConfigurationFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LogConfigFileTest {
    private static final String CONFIGURATION =
            "logger.b.name = io.quorummq.audit\r\nrootLogger.level = WARN\r\nlogger.a.name = 队列\r\nlogger.a.level = DEBUG\r\n";

    private static final Path DEFAULTS = Path.of("..", "etc", "log4j2.properties");

    @TempDir
    private Path directory = Path.of("");

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void readsConfigurationWithByteOrderMark(String encoding) throws IOException {
        var file = Files.write(
                directory.resolve("log4j2.properties"), ("\uFEFF" + CONFIGURATION).getBytes(Charset.forName(encoding)));

        var source = LogConfigFile.converted(file, DEFAULTS, LogFormat.TEXT).orElseThrow();

        try (var context = new LoggerContext("test")) {
            var read = new PropertiesConfigurationFactory().getConfiguration(context, source);
            context.start(read);
            assertThat(read.getRootLogger().getLevel()).isEqualTo(Level.WARN);
            assertThat(read.getLoggers()).containsKey("队列");
        }
    }

    @Test
    void ignoresANoBreakSpaceBeforeAValue() throws IOException {
        var file = Files.writeString(
                directory.resolve("log4j2.properties"), CONFIGURATION.replace("= WARN", "=\u00A0WARN"));

        var source = LogConfigFile.converted(file, DEFAULTS, LogFormat.TEXT).orElseThrow();

        assertThat(source.getInputStream()).asString(UTF_8).contains("rootLogger.level=WARN");
    }

    @Test
    void leavesPlainConfigurationToLog4j() throws IOException {
        var file = Files.writeString(directory.resolve("log4j2.properties"), CONFIGURATION);

        assertThat(LogConfigFile.converted(file, DEFAULTS, LogFormat.TEXT)).isEmpty();
        assertThat(LogConfigFile.converted(directory.resolve("missing"), DEFAULTS, LogFormat.TEXT))
                .isEmpty();
    }

    @Test
    void configurationWithoutAuditLoggerGetsTheDefaultAuditLog() throws IOException {
        var file = Files.writeString(directory.resolve("log4j2.properties"), "rootLogger.level = WARN\n");
        var defaults = Files.writeString(
                directory.resolve("defaults.properties"),
                Files.readString(DEFAULTS).replace("${sys:quorummq.log:-log}", directory.toString()));

        var source = LogConfigFile.converted(file, defaults, LogFormat.TEXT).orElseThrow();

        try (var context = new LoggerContext("test")) {
            context.start(new PropertiesConfigurationFactory().getConfiguration(context, source));
            context.getLogger("io.quorummq.audit").info("user added");
            context.getLogger("io.quorummq.node").warn("something else");
        }
        assertThat(directory.resolve("audit.log"))
                .content()
                .contains("user added")
                .hasLineCount(1);
    }

    @Test
    void jsonReplacesPatternLayoutsAndKeepsOthers() throws IOException {
        var file = Files.writeString(directory.resolve("log4j2.properties"), """
                monitorInterval = 5
                appender.a.layout.type = PatternLayout
                appender.a.layout.pattern = %m%n
                appender.b.layout.type = JsonTemplateLayout
                appender.b.layout.eventTemplateUri = classpath:GelfLayout.json
                """);

        assertThat(LogConfigFile.read(file, LogFormat.JSON))
                .isEqualTo(Map.of(
                        "appender.a.layout.type",
                        "JsonTemplateLayout",
                        "appender.b.layout.type",
                        "JsonTemplateLayout",
                        "appender.b.layout.eventTemplateUri",
                        "classpath:GelfLayout.json"));
    }
}
