/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the simulation itself: it compiles the control plane without one safety check, and expects a violation. Some
 * take minutes to find, so by default it removes only three, and verifies that it can still locate the others.
 * {@code -Dquorummq.test.simulation.mutations=true} removes all of them in turn.
 */
class SafetyCheckRemovalTest {
    private static final boolean REMOVES_ALL = Boolean.getBoolean("quorummq.test.simulation.mutations");
    private static final Path SOURCES = Path.of("src/main/java/io/quorummq/control");
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    private static final int HISTORIES_MAX = 5000;
    private static final Map<String, Class<?>> OTHER_HISTORIES =
            Map.of("site/StandbyRole", SiteHistory.class, "placement/MoveExecutor", ShardRecoveryHistory.class);

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '@', textBlock = """
            compare-and-set of a move     @ CHANGES_EXCLUDE_EACH_OTHER @ placement/PlacementCoordinator     @ isApplied.get() ? change.apply(before) : before  @ change.apply(before)
            compare-and-set of a split    @ CHANGES_EXCLUDE_EACH_OTHER @ placement/NewShardRules            @ !current.lastSplit().equals(planned.lastSplit()) @ false
            compare-and-set of a revision @ ONE_CONFIGURATION          @ configuration/ConfigCommandHandler @ current.number() != expected                     @ false
            decision before deletion      @ ONE_OWNER|NO_DATA_LOST     @ split/SplitActivation              @ record.write(files);                             @ ;
            majority of copies            @ NO_DATA_LOST               @ split/CopyPoll                     @ >= split.majority()                              @ >= 1
            no vote without a copy        @ NO_DATA_LOST               @ split/Splits                       @ shard.id().filesDirectory(data.path()))          @ shard.id().filesDirectory(data.path())) || true
            leave before deletion         @ REPLICAS_KEPT              @ replica/ReplicaLifecycle           @ !asked.isCompletedExceptionally() && asked.join() @ true
            verified copy before deletion @ COPY_KEPT                  @ site/StandbyRole                   @ && hasVerifiedCopy()                             @ && true
            history before deletion       @ REPLICAS_KEPT              @ placement/MoveExecutor             @ isOfSameHistory(context, request)                @ true
            """)
    void simulationFindsTheViolation(
            String check, String invariants, String type, String code, String replacement, @TempDir Path classes)
            throws Exception {
        var source = SOURCES.resolve(type + ".java");
        var text = Files.readString(source);
        assertThat(text).containsOnlyOnce(code);
        if (!REMOVES_ALL
                && !OTHER_HISTORIES.containsKey(type)
                && !invariants.equals(Invariant.ONE_CONFIGURATION.name())) {
            return;
        }
        var changed = Files.writeString(classes.resolve(source.getFileName()), text.replace(code, replacement));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(
                                null,
                                null,
                                null,
                                "-proc:none",
                                "-cp",
                                CLASS_PATH,
                                "-d",
                                classes.toString(),
                                changed.toString()))
                .isZero();

        var violation = firstViolation(classes, OTHER_HISTORIES.getOrDefault(type, History.class));

        assertThat(violation)
                .as("a violation without the " + check)
                .get()
                .asString()
                .containsPattern(invariants);
        System.getLogger(getClass().getName()).log(System.Logger.Level.INFO, check + ": " + violation.orElseThrow());
    }

    private static Optional<String> firstViolation(Path changedClasses, Class<?> history) throws Exception {
        var urls = new ArrayList<>(List.of(changedClasses.toUri().toURL()));
        for (var entry : CLASS_PATH.split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        var thread = Thread.currentThread();
        var previous = thread.getContextClassLoader();
        try (var loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            thread.setContextClassLoader(loader);
            var run = loader.loadClass(history.getName()).getDeclaredMethod("run", long.class);
            run.setAccessible(true);
            for (var seed = 1L; seed <= HISTORIES_MAX; seed++) {
                run.invoke(null, seed);
            }
            return Optional.empty();
        } catch (InvocationTargetException e) {
            assertThat(e.getCause()).isInstanceOf(AssertionError.class);
            return String.valueOf(e.getCause().getMessage()).lines().findFirst();
        } finally {
            thread.setContextClassLoader(previous);
        }
    }
}
