/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.beans.Introspector;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.management.AddressControl;
import org.apache.activemq.artemis.api.core.management.QueueControl;
import org.apache.activemq.artemis.core.protocol.core.impl.CoreProtocolManagerFactory;
import org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.spi.core.protocol.ProtocolManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fails if Artemis has a setting or management operation that {@code features.txt} does not classify, or if an entry of that
 * file is no longer true.
 */
final class ArtemisFeaturesTest {
    private static final Path FEATURES = Path.of("src/test/resources/upstream/features.txt");
    private static final Path MANUAL = Path.of("../docs/migration/from-artemis.md");
    private static final Pattern LINE = Pattern.compile("(untouched|tested|rejected|warned) ?(\\S*): (.+)");
    private static final List<Feature> CLASSIFIED = new ArrayList<>();

    /** The XML that sets an option to a value, for each section with settings. */
    private static final Map<String, String> SAMPLES = Map.of(
            "[address settings]",
                    "<address-settings><address-setting match='a'><%1$s>%2$s</%1$s></address-setting></address-settings>",
            "[queue attributes]",
                    "<addresses><address name='a'><anycast><queue name='a' %s='%s'/></anycast></address></addresses>",
            "[acceptor options]", "<acceptors><acceptor name='a'>tcp://127.0.0.1:0?%s=%s</acceptor></acceptors>");

    private record Feature(String section, String verdict, String evidence, String name) {
        String withoutOverloads() {
            return name.replaceFirst("\\*\\d+", "");
        }
    }

    @BeforeAll
    static void read() throws IOException {
        var section = "";
        for (var line :
                Files.readString(FEATURES).replaceAll("\\R +", " ").lines().toList()) {
            if (line.startsWith("[")) {
                section = line;
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                var entry = LINE.matcher(line);
                assertThat(entry.matches()).as(line).isTrue();
                for (var name : entry.group(3).split(" ", -1)) {
                    CLASSIFIED.add(new Feature(section, entry.group(1), entry.group(2), name));
                }
            }
        }
    }

    @Test
    void everyFeatureIsClassifiedOnce() throws Exception {
        var unclassified = new TreeSet<String>();
        Map.of(
                        "[address settings]",
                        fieldsOf(AddressSettings.class),
                        "[queue attributes]",
                        fieldsOf(QueueConfiguration.class),
                        "[acceptor options]",
                        Stream.concat(transportOptions(), protocolOptions()),
                        "[queue management]",
                        methodsOf(QueueControl.class),
                        "[address management]",
                        methodsOf(AddressControl.class))
                .forEach((section, names) -> names.forEach(name -> unclassified.add(section + " " + name)));
        var stale = new ArrayList<>(CLASSIFIED);
        stale.removeIf(feature -> unclassified.remove(feature.section + " " + feature.name));

        assertThat(unclassified.size() + stale.size())
                .withFailMessage(
                        "Find where Artemis reads %s, check whether QuorumMQ bypasses that code, and add them to %s."
                                + " Remove these stale or repeated entries: %s",
                        unclassified, FEATURES, stale)
                .isZero();
    }

    private static Stream<String> fieldsOf(Class<?> type) {
        return Stream.of(type.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .map(Field::getName);
    }

    private static Stream<String> methodsOf(Class<?> type) {
        return Stream.of(type.getMethods())
                .collect(Collectors.groupingBy(Method::getName, Collectors.counting()))
                .entrySet()
                .stream()
                .map(method -> method.getKey() + (method.getValue() > 1 ? "*" + method.getValue() : ""));
    }

    /** Artemis' list of acceptor keys is incomplete, so every constant counts that is not a value or a key of connectors. */
    private static Stream<String> transportOptions() throws IllegalAccessException {
        var options = new HashSet<String>();
        for (var constant : TransportConstants.class.getFields()) {
            if (!constant.getName().matches("DEFAULT_.*|NETTY_VERSION|OPENSSL_PROVIDER")
                    && constant.get(null) instanceof String key) {
                options.add(key);
            }
        }
        options.removeAll(TransportConstants.ALLOWABLE_CONNECTOR_KEYS);
        options.addAll(TransportConstants.ALLOWABLE_ACCEPTOR_KEYS);
        return options.stream();
    }

    /** Artemis passes an acceptor's options to the setters of each protocol manager. */
    private static Stream<String> protocolOptions() throws ClassNotFoundException {
        var factories = new ArrayList<Class<?>>(List.of(CoreProtocolManagerFactory.class));
        ServiceLoader.load(ProtocolManagerFactory.class).forEach(factory -> factories.add(factory.getClass()));
        var methods = new ArrayList<Method>();
        for (var factory : factories) {
            methods.addAll(List.of(
                    Class.forName(factory.getName().replace("Factory", "")).getMethods()));
        }
        return methods.stream()
                .filter(method -> method.getName().startsWith("set") && method.getParameterCount() == 1)
                .map(method -> Introspector.decapitalize(method.getName().substring("set".length())));
    }

    @Test
    void namedTestsExistAndCallTheirOperations() throws IOException {
        var sources = new HashMap<String, Path>();
        for (var root : List.of("src/test/java", "../core/src/test/java")) {
            try (var files = Files.walk(Path.of(root))) {
                files.forEach(file -> sources.put(file.getFileName().toString().replace(".java", ""), file));
            }
        }
        for (var feature : withVerdict("tested|rejected")) {
            var test = feature.evidence.split("#", 2);
            assertThat(sources.get(test[0])).as("the class of %s", feature).isNotNull();
            var method = Stream.of(Files.readString(sources.get(test[0])).split("\n {4}}\n", -1))
                    .filter(text -> text.contains("void " + test[1] + "("))
                    .findFirst()
                    .orElse("");
            assertThat(method)
                    .as("%s", feature)
                    .containsPattern("@(Parameterized)?Test")
                    .doesNotContain("@Disabled");
            if (!SAMPLES.containsKey(feature.section)) {
                assertThat(method).as("%s", feature).containsPattern("\\b" + feature.withoutOverloads() + "\\b");
            }
        }
    }

    @Test
    void checkWarnsAboutUnsupportedSettingsAndSucceeds(@TempDir Path directory) {
        for (var feature : withVerdict("warned")) {
            var sample = feature.evidence.split("=", 2);
            var instance = new ArtemisFixture(directory)
                    .withCore(SAMPLES.get(feature.section).formatted(sample[0], sample[1]));

            assertThat(instance.check(0)).containsPattern("warning: .*broker.xml line 2: .*" + sample[0] + "\\b");
        }
    }

    @Test
    void checkWarnsAboutPropertiesButNotAboutSupportedValues(@TempDir Path directory) {
        var instance = new ArtemisFixture(directory)
                .withCore(SAMPLES.get("[address settings]").formatted("disk-full-policy", "FAIL")
                        + SAMPLES.get("[queue attributes]").formatted("group-buckets", "4096")
                        + SAMPLES.get("[acceptor options]").formatted("useKQueue", "false"))
                .with("etc/broker.properties", "addressSettings.b.diskFullMessagePolicy=DROP");

        assertThat(instance.check(0))
                .containsOnlyOnce("is not fully supported")
                .contains("broker.properties line 1: disk-full-policy=DROP");
    }

    @Test
    void manualListsWhatIsUnsupported() throws IOException {
        var manual = Files.readString(MANUAL);
        var names = Stream.concat(
                withVerdict("warned").stream().map(feature -> feature.evidence.split("=", 2)[0]),
                withVerdict("rejected").stream().map(Feature::withoutOverloads));

        assertThat(names.filter(name -> !manual.contains("`" + name + "`")))
                .as("missing in %s", MANUAL)
                .isEmpty();
    }

    private static List<Feature> withVerdict(String pattern) {
        return CLASSIFIED.stream()
                .filter(feature -> feature.verdict.matches(pattern))
                .toList();
    }
}
