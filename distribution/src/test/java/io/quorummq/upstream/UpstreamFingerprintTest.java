/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.openwire.OpenWireFields;
import io.quorummq.core.reflect.PrivateField;
import io.quorummq.replication.ratis.RatisFields;
import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Fails when an upgrade changes code of Artemis, Proton-J or Ratis that the product replaces or relies on, and when the
 * product gains such a dependency that is not recorded. See docs/internals/upstream-dependencies.md.
 */
final class UpstreamFingerprintTest {
    private static final Path FINGERPRINTS = Path.of("src/test/resources/upstream/fingerprints.txt");
    private static final List<String> MODULES = List.of("core/gateway", "core", "core/openwire", "ratis-replication");
    private static final List<Class<?>> FIELD_TABLES =
            List.of(ArtemisFields.class, OpenWireFields.class, RatisFields.class);
    private static final Pattern COMMENTED_FIELD =
            Pattern.compile("\\*/\\s+(?:public )?static final (?:PrivateField|VarHandle) ");
    private static final Pattern CLASS_COMMENT = Pattern.compile("^/\\*\\*.*?\\*/", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern LIBRARY = Pattern.compile("Artemis|Proton|Ratis");

    /** Every private field adds to the cost of an upgrade. Lower this number when one is removed, and never raise it lightly. */
    private static final int PRIVATE_FIELDS_MAX = 89;

    private static final Bytecode BYTECODE = new Bytecode();
    private static final List<Entry> RECORDED = new ArrayList<>();
    /** The source of each of our classes that lists private fields or replaces an upstream method. */
    private static final Map<String, String> SOURCES = new TreeMap<>();
    /** The upstream methods that each of our classes replaces. */
    private static final Map<String, Set<String>> REPLACED_METHODS = new TreeMap<>();

    /** One line of the file: the upstream code, its fingerprint, and our classes that depend on it. */
    private record Entry(String target, String fingerprint, String users) {}

    @BeforeAll
    static void read() throws IOException {
        for (var line : Files.readAllLines(FINGERPRINTS)) {
            if (!line.isBlank() && !line.startsWith("#")) {
                var columns = line.split(" ", 3);
                RECORDED.add(new Entry(columns[1], columns[0], columns[2]));
            }
        }
        for (var module : MODULES) {
            var sources = Path.of("..", module, "src/main/java");
            try (var files = Files.walk(sources.resolve("io"))) {
                for (var file :
                        files.filter(f -> f.toString().endsWith(".java")).toList()) {
                    scan(sources.relativize(file).toString().replace(".java", ""), Files.readString(file));
                }
            }
        }
    }

    private static void scan(String className, String source) {
        var simpleName = Path.of(className).getFileName().toString();
        if (FIELD_TABLES.stream().anyMatch(table -> table.getSimpleName().equals(simpleName))) {
            SOURCES.put(simpleName, source);
        }
        var methods = source.contains("import org.apache.") ? BYTECODE.methodsReplacedBy(className) : Set.<String>of();
        if (!methods.isEmpty()) {
            REPLACED_METHODS.put(simpleName, methods);
            SOURCES.put(simpleName, source);
        }
    }

    @Test
    void upstreamCodeIsUnchangedSinceItWasReviewed() {
        var changed = new ArrayList<String>();
        for (var entry : RECORDED) {
            var actual = BYTECODE.fingerprint(entry.target());
            if (actual.equals(Bytecode.MISSING) || !actual.equals(entry.fingerprint())) {
                changed.add(actual + " " + entry.target() + " " + entry.users());
            }
        }

        assertThat(changed)
                .withFailMessage(
                        "This upstream code has changed. For each line, compare its source in the old and the new"
                                + " version, adapt the classes named last, and then replace the line in %s:%n%s",
                        FINGERPRINTS, String.join("\n", changed))
                .isEmpty();
    }

    @Test
    void everyReplacedMethodHasFingerprint() {
        var targets = RECORDED.stream().map(Entry::target).toList();
        var unrecorded = new ArrayList<String>();
        REPLACED_METHODS.forEach((user, methods) -> methods.stream()
                .filter(method -> !targets.contains(method))
                .forEach(method -> unrecorded.add(BYTECODE.fingerprint(method) + " " + method + " " + user)));

        assertThat(REPLACED_METHODS).containsKey("TenantSessionServer");
        assertThat(unrecorded)
                .withFailMessage(
                        "These overrides do not call the upstream method, so they miss its fixes. Add to %s:%n%s",
                        FINGERPRINTS, String.join("\n", unrecorded))
                .isEmpty();
    }

    @Test
    void everyPrivateFieldHasFingerprint() throws IllegalAccessException {
        assertThat(privateFields())
                .as("private fields, each of which needs a line in %s", FINGERPRINTS)
                .isSubsetOf(RECORDED.stream().map(Entry::target).toList());
    }

    @Test
    void numberOfPrivateFieldsDoesNotGrow() throws IllegalAccessException {
        assertThat(privateFields().size())
                .as("private fields in use; avoid a new one, and lower the limit after removing one")
                .isEqualTo(PRIVATE_FIELDS_MAX);
    }

    /** Returns the fields that the product accesses, as {@code a.B#count}. */
    private static List<String> privateFields() throws IllegalAccessException {
        var fields = new ArrayList<String>();
        for (var table : FIELD_TABLES) {
            for (var constant : table.getDeclaredFields()) {
                constant.setAccessible(true);
                var value = constant.get(null);
                if (value instanceof PrivateField known) {
                    fields.add(known.field().getDeclaringClass().getName() + "#"
                            + known.field().getName());
                } else if (value instanceof VarHandle handle) {
                    var name = handle.describeConstable().orElseThrow().constantName();
                    fields.add(handle.coordinateTypes().get(0).getName() + "#" + name);
                }
            }
        }
        return fields;
    }

    @Test
    void everyPrivateFieldHasCommentWithItsReason() throws IllegalAccessException {
        var commented = FIELD_TABLES.stream()
                .map(table -> SOURCES.get(table.getSimpleName()))
                .flatMap(source -> COMMENTED_FIELD.matcher(source).results());

        assertThat(commented.count())
                .as("private fields whose declaration has a Javadoc comment")
                .isEqualTo(privateFields().size());
    }

    @Test
    void everyClassThatReplacesUpstreamMethodsSaysSo() {
        var unexplained = REPLACED_METHODS.keySet().stream().filter(user -> {
            var comment = CLASS_COMMENT.matcher(SOURCES.get(user));
            return !comment.find() || !LIBRARY.matcher(comment.group()).find();
        });

        assertThat(unexplained)
                .as("classes whose Javadoc does not say what they replace in Artemis, Proton or Ratis")
                .isEmpty();
    }
}
