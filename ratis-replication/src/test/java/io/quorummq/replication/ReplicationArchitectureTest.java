/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.quorummq.core.ErrorKind;
import io.quorummq.core.ErrorTexts;
import io.quorummq.core.FeatureLevel;
import io.quorummq.core.LogLimiter;
import io.quorummq.core.socket.SocketOwners;
import io.quorummq.core.tls.ServerKeys;
import org.junit.jupiter.api.Test;

final class ReplicationArchitectureTest {
    /** The packages that implement one Raft group and build on it. */
    private static final String[] GROUP = {
        "io.quorummq.replication.consensus..",
        "io.quorummq.replication.leadership..",
        "io.quorummq.replication.time..",
        "io.quorummq.replication.ratis..",
        "io.quorummq.replication.backup..",
        "io.quorummq.replication.disk.."
    };

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.quorummq.replication");

    /**
     * Matches the engine's classes and the given packages. The file, thread, memory and reflection utilities are
     * excluded, because they are shared by all layers.
     */
    private static DescribedPredicate<JavaClass> engineOr(String... packages) {
        return resideInAnyPackage("org.apache.activemq..", "io.quorummq.core..")
                .and(not(resideInAnyPackage(
                        "io.quorummq.core.file",
                        "io.quorummq.core.thread",
                        "io.quorummq.core.memory",
                        "io.quorummq.core.reflect")))
                .or(resideInAnyPackage(packages))
                .as("the engine or %s", String.join(", ", packages));
    }

    @Test
    void onlyConsensusPeerAndRatisPackagesDependOnRatis() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.quorummq.replication.consensus..",
                        "io.quorummq.replication.ratis..",
                        "io.quorummq.replication.peer..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.apache.ratis..")
                .check(CLASSES);
    }

    @Test
    void consensusDoesNotDependOnEngine() {
        noClasses()
                .that()
                .resideInAnyPackage(GROUP)
                .or()
                .resideInAPackage("io.quorummq.replication.state..")
                .should()
                .dependOnClassesThat(engineOr("io.quorummq.replication.artemis.."))
                .check(CLASSES);
    }

    /** A rejection carries its kind, from the feature level that allows it. */
    @Test
    void peerPackageDoesNotDependOnServicesItCarries() {
        noClasses()
                .that()
                .resideInAPackage("io.quorummq.replication.peer..")
                .should()
                .dependOnClassesThat(engineOr(
                                "io.quorummq.replication.store..",
                                "io.quorummq.replication.state..",
                                "io.quorummq.replication.snapshot..",
                                "io.quorummq.replication.artemis..")
                        .and(not(belongToAnyOf(
                                ErrorKind.class,
                                ErrorTexts.class,
                                FeatureLevel.class,
                                LogLimiter.class,
                                ServerKeys.class,
                                SocketOwners.class,
                                SocketOwners.UntrustedUserException.class)))
                        .or(resideInAnyPackage(GROUP)))
                .check(CLASSES);
    }

    @Test
    void snapshotTransferDoesNotDependOnConsensusOrEngine() {
        noClasses()
                .that()
                .resideInAPackage("io.quorummq.replication.snapshot..")
                .should()
                .dependOnClassesThat(
                        engineOr("io.quorummq.replication.artemis..").or(resideInAnyPackage(GROUP)))
                .check(CLASSES);
    }

    @Test
    void storeDoesNotDependOnConsensus() {
        noClasses()
                .that()
                .resideInAPackage("io.quorummq.replication.store..")
                .should()
                .dependOnClassesThat(resideInAnyPackage(GROUP)
                        .or(resideInAnyPackage(
                                "io.quorummq.replication.state..",
                                "io.quorummq.replication.snapshot..",
                                "io.quorummq.replication.peer..")))
                .check(CLASSES);
    }

    @Test
    void identityDependsOnlyOnPeerPackage() {
        noClasses()
                .that()
                .resideInAPackage("io.quorummq.replication.identity..")
                .should()
                .dependOnClassesThat(resideInAnyPackage(GROUP)
                        .or(resideInAnyPackage(
                                "io.quorummq.replication.state..",
                                "io.quorummq.replication.store..",
                                "io.quorummq.replication.artemis..")))
                .check(CLASSES);
        noClasses()
                .that()
                .resideInAPackage("io.quorummq.replication.peer..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.quorummq.replication.identity..")
                .check(CLASSES);
    }

    @Test
    void onlyArtemisPackageDependsOnEngine() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.quorummq.replication.artemis..", "io.quorummq.replication")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.apache.activemq..", "io.quorummq.core.artemis..")
                .check(CLASSES);
    }
}
