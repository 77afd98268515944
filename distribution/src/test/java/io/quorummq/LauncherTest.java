/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.testing.MissingPrerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the launcher, the script of a source checkout and the command {@code class-archive}. A fake Java executable
 * runs that command on the real Java, writes a requested archive file, or else prints its arguments.
 */
@Timeout(120)
final class LauncherTest {
    private static final String LAUNCHER = "src/dist/bin/quorummq";
    private static final String JAVA = """
        #!/bin/sh
        case $* in
            *-Darchive.java=*)
                for word in "$@"; do
                    shift
                    [ "${previous:-}" != -cp ] || word=$REAL_CLASS_PATH
                    set -- "$@" "$word"
                    previous=$word
                done
                exec "$REAL_JAVA_HOME/bin/java" "$@"
                ;;
        esac
        for word in "$@"; do
            case $word in
                -XX:AOTCacheOutput=*) echo classes >"${word#*=}"; exit 0 ;;
                -XX:SharedArchiveFile=*.part-*) echo commands >"${word#*=}"; echo dumped; exit "${DUMP_EXIT:-0}" ;;
            esac
        done
        echo "$@"
        """;
    private static final String MAVEN = """
        #!/bin/sh
        [ "$1" != --version ] || { echo "Apache Maven $MAVEN_VERSION"; exit 0; }
        app=checkout/distribution/target/quorummq
        mkdir -p $app/bin $app/lib
        printf '#!/bin/sh\\necho built "$@"' >$app/bin/quorummq
        chmod +x $app/bin/quorummq
        """;

    private final Map<String, String> environment = new HashMap<>();

    private Path directory = Path.of("");
    private Path lib = Path.of("");
    private String script = "my app/bin/quorummq";

    @BeforeEach
    void install(@TempDir Path temporary) throws IOException {
        directory = temporary.toRealPath();
        lib = write("my app/lib/artemis-server-1.jar", "").getParent();
        write("my app/lib/picocli-1.jar", "");
        write("my app/lib/new-library-1.jar", "");
        write(script, Files.readString(Path.of(LAUNCHER)));
        write("jdk/bin/java", JAVA);
        useJava("25.0.1");
    }

    @Test
    void installationWithTwoVersionsDoesNotRun() throws Exception {
        write("my app/lib/distribution-1.jar", "");
        write("my app/lib/distribution-2.jar", "");

        assertThat(launchExpecting(2, "run")).contains("has the jars of two versions");
    }

    @Test
    void newArchiveReplacesArchiveOfOlderJars() throws Exception {
        var outdated = write("my app/lib/classes-25.0.1-1.jsa", "of other jars");
        var ofAnotherJava = write("my app/lib/classes-26.0.1-1.jsa", "in use perhaps");

        var made = Path.of(launch("class-archive"));

        assertThat(made).hasContent("classes").hasParentRaw(lib);
        assertThat(outdated).doesNotExist();
        assertThat(ofAnotherJava).exists();
        assertThat(launch("run")).contains("-XX:AOTCache=" + made);
    }

    @Test
    void failedDumpLeavesNoArchive() throws Exception {
        environment.put("DUMP_EXIT", "3");

        assertThat(launchExpecting(1, "class-archive"))
                .isEqualTo("dumped\nquorummq: failed to build the class-data archive");
        assertThat(lib).isDirectoryNotContaining("glob:**.jsa*");
    }

    @Test
    void commandThatTheLauncherDoesNotKnowStartsAsClient() throws Exception {
        var made = Path.of(launch("class-archive", "--client"));

        assertThat(made).hasContent("commands");
        assertThat(lib).isDirectoryNotContaining("glob:**/classes-25*");
        assertThat(launch("new-command"))
                .contains("-XX:SharedArchiveFile=" + made, "picocli-1.jar", "new-library-1.jar")
                .doesNotContain("artemis-server-1.jar", "BytecodeVerification");
        assertThat(launch("cluster", "add", "status")).contains(made.toString(), "artemis-server-1.jar");
        assertThat(launch("run")).doesNotContain(made.toString(), "BytecodeVerification");
    }

    @ParameterizedTest
    @ValueSource(strings = {"run --home node", "run --home=node", "check --strict node", "config diff --home node"})
    void jarsOfTheInstanceFollowOurs(String command) throws Exception {
        write("node/lib/plugin.jar", "");

        assertThat(launch(command.split(" ", -1))).contains("picocli-1.jar:node/lib/plugin.jar io.quorummq.Main");
    }

    @Test
    void archiveIsFoundWhenTheJarsHaveBecomeOld() throws Exception {
        FaultPrerequisite.CLOCK.missing().ifPresent(MissingPrerequisite::skipTest);
        var made = launch("class-archive");

        environment.putAll(
                Map.of("LD_PRELOAD", "/usr/$LIB/faketime/libfaketime.so.1", "FAKETIME", "+400d", "NO_FAKE_STAT", "1"));

        assertThat(launch("run")).contains("-XX:AOTCache=" + made).doesNotContain("LD_PRELOAD");
    }

    @Test
    void archiveIsNotUsedWithAChangedJar() throws Exception {
        var made = launch("class-archive");

        Files.setLastModifiedTime(lib.resolve("picocli-1.jar"), FileTime.fromMillis(0));

        assertThat(launch("run")).doesNotContain(made);
    }

    @ParameterizedTest
    @ValueSource(strings = {"QUORUMMQ_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"})
    void collectorOfTheOperatorReplacesOurs(String variable) throws Exception {
        assertThat(launch("run"))
                .contains(
                        "-XX:+UseG1GC",
                        "-XX:G1PeriodicGCInterval=",
                        "-XX:MinHeapFreeRatio=",
                        "-XX:G1ExpandByPercentOfAvailable=");
        environment.put(variable, "-Xmx1g -XX:+UseZGC");

        for (var command : List.of("run", "bench", "check", "send")) {
            assertThat(launch(command)).doesNotContain("UseG1GC", "UseSerialGC", "-XX:G1");
        }
    }

    @Test
    void optionsOfTheOperatorComeAfterOurs() throws Exception {
        environment.put("QUORUMMQ_JAVA_OPTS", "-Xss1m");

        assertThat(launch("run")).containsSubsequence("-Xss8m", "-Xss1m");
    }

    @Test
    void nodeUsesAnAheadOfTimeCacheUnlessTheOperatorControlsSharing() throws Exception {
        var cache = launch("class-archive");

        assertThat(launch("run")).contains("-XX:AOTCache=" + cache, "-XX:+UseCompactObjectHeaders");
        assertThat(launch("queue", "list")).contains("-XX:SharedArchiveFile=").doesNotContain("AOTCache");
        environment.put("QUORUMMQ_JAVA_OPTS", "-Xmx1g -Xshare:off");
        assertThat(launch("run")).contains("-Xshare:off").doesNotContain("AOTCache");
    }

    @Test
    void checkoutChecksJavaAndMavenAndBuildsOnce() throws Exception {
        script = "checkout/quorummq";
        write(script, Files.readString(Path.of("../quorummq")));
        write("checkout/distribution/" + LAUNCHER, Files.readString(Path.of(LAUNCHER)));
        write("jdk/bin/javac", "");
        environment.put("PATH", write("maven/mvn", MAVEN).getParent() + ":" + System.getenv("PATH"));

        useJava("24.0.2");
        assertThat(launchExpecting(2, "run")).contains("is version 24.0.2").hasLineCount(1);

        useJava("25.0.1");
        environment.put("MAVEN_VERSION", "3.9.16");
        assertThat(launchExpecting(2, "run")).contains("is version 3.9.16").hasLineCount(1);

        environment.put("MAVEN_VERSION", "3.10.0");
        assertThat(launch("queue", "list")).startsWith("quorummq: building").endsWith("built queue list");
        assertThat(launch("queue", "list")).isEqualTo("built queue list");
    }

    private void useJava(String version) throws IOException {
        write("jdk/release", "JAVA_VERSION=\"" + version + "\"\n");
    }

    private Path write(String name, String text) throws IOException {
        var file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        assertThat(Files.writeString(file, text).toFile().setExecutable(true)).isTrue();
        return file;
    }

    private String launch(String... arguments) throws Exception {
        return launchExpecting(0, arguments);
    }

    private String launchExpecting(int exitCode, String... arguments) throws Exception {
        var builder =
                new ProcessBuilder("sh", script).directory(directory.toFile()).redirectErrorStream(true);
        builder.command().addAll(List.of(arguments));
        builder.environment().keySet().removeIf(name -> name.contains("JAVA") || name.startsWith("QUORUMMQ_"));
        builder.environment().put("JAVA_HOME", directory.resolve("jdk").toString());
        builder.environment().put("REAL_JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("REAL_CLASS_PATH", System.getProperty("java.class.path"));
        builder.environment().putAll(environment);
        var process = builder.start();
        var said = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
        assertThat(process.waitFor()).as(said).isEqualTo(exitCode);
        return said;
    }
}
