/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.time.Clock;
import java.time.Instant;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Checks the allowed dependencies between the packages of the HTTP bridge. */
final class ArchitectureTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("io.quorummq.rest");

    @Test
    void onlyHttpAndPushPackagesDependOnJaxRsAndJetty() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.quorummq.rest.api",
                        "io.quorummq.rest.http",
                        "io.quorummq.rest.tcp",
                        "io.quorummq.rest.transport",
                        "io.quorummq.rest.push")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("jakarta..", "org.glassfish..", "org.eclipse..")
                .check(CLASSES);
    }

    @Test
    void actionsDoNotDependOnHttpAndPackagesHaveNoCycles() {
        noClasses()
                .that()
                .resideInAPackage("io.quorummq.rest.action..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.quorummq.rest.http")
                .check(CLASSES);
        slices().matching("io.quorummq.rest.(*)..").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void clocksAndRandomnessAreInjected() {
        noClasses().should().callMethod(Instant.class, "now").check(CLASSES);
        noClasses().should().callMethod(System.class, "currentTimeMillis").check(CLASSES);
        noClasses().should().callMethod(Math.class, "random").check(CLASSES);
        noClasses().should().callConstructor(Random.class).check(CLASSES);
        noClasses().should().callMethod(Clock.class, "systemUTC").check(CLASSES);
    }
}
