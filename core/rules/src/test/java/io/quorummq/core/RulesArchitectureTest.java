/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Verifies that the queue and topic rules do not depend on a broker, so that they can be read and tested without one.
 */
final class RulesArchitectureTest {
    @Test
    void queueRulesDependOnlyOnTopicsAndCoreValueTypes() {
        requireOnly(
                "io.quorummq.core.queue",
                "io.quorummq.core.topic",
                "io.quorummq.core.trace",
                "io.quorummq.core.management",
                "io.quorummq.core.remote",
                "io.quorummq.core.limit");
    }

    @Test
    void topicRulesDependOnlyOnCoreValueTypes() {
        requireOnly("io.quorummq.core.topic");
    }

    private static void requireOnly(String rules, String... others) {
        var imported = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPackages(rules);
        var known = Stream.of(
                "java..",
                "org.jspecify..",
                "io.quorummq.core",
                "io.quorummq.core.message",
                "io.quorummq.core.tenant",
                rules);

        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(Stream.concat(known, Stream.of(others)).toArray(String[]::new))
                .check(imported);
    }
}
