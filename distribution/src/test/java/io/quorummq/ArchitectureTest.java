/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.targetOwner;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaConstructor;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.openwire.OpenWireFields;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.reflect.PrivateField;
import io.quorummq.node.Node;
import io.quorummq.replication.identity.MemberIdentity;
import io.quorummq.replication.ratis.RatisFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.Timer;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.stream.Stream;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.postoffice.Bindings;
import org.apache.activemq.artemis.core.postoffice.PostOffice;
import org.apache.activemq.artemis.core.server.Bindable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Enforces the dependency rules of the whole product that docs/internals/architecture.md describes. */
final class ArchitectureTest {
    private static final String ENGINE = "io.quorummq.core.artemis";
    /** The package groups of the engine. Each may depend only on those before it. */
    private static final List<String> ENGINE_GROUPS = List.of(
            "tls",
            "gateway",
            "extension",
            "message",
            "connection",
            "storage",
            "limit",
            "tenant",
            "security",
            "queue",
            "feature",
            "protocol",
            "configuration",
            "login",
            "acceptor",
            "reload",
            "split",
            "survey",
            "engine",
            "openwire");

    private static final String[] ARTEMIS_SERVER = {
        "org.apache.activemq.artemis.core.server..",
        "org.apache.activemq.artemis.core.config..",
        "org.apache.activemq.artemis.core.journal..",
        "org.apache.activemq.artemis.core.io..",
        "org.apache.activemq.artemis.core.paging..",
        "org.apache.activemq.artemis.core.persistence..",
        "org.apache.activemq.artemis.core.postoffice..",
        "org.apache.activemq.artemis.core.security..",
        "org.apache.activemq.artemis.core.settings..",
        "org.apache.activemq.artemis.core.transaction..",
        "org.apache.activemq.artemis.protocol..",
        "org.apache.activemq.artemis.spi.."
    };
    /** Methods that read the system time, generate random numbers or sleep in a way that tests cannot control. */
    private static final Map<String, Set<String>> UNINJECTED = Map.of(
            "java.time.Instant", Set.of("now"),
            "java.time.LocalDateTime", Set.of("now"),
            "java.time.ZonedDateTime", Set.of("now"),
            "java.lang.System", Set.of("currentTimeMillis"),
            "java.lang.Math", Set.of("random"),
            "java.lang.Thread", Set.of("sleep"),
            "java.util.concurrent.ThreadLocalRandom", Set.of("current"));

    private static JavaClasses product;

    @BeforeAll
    static void read() {
        product = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("-tests.jar"))
                .withImportOption(location -> !location.contains("io/quorummq/testing/"))
                .importPackages("io.quorummq");
    }

    /** The three layers are the running node, the load and fault-injection tools, and the CLI on top of both. */
    @Test
    void nodeDoesNotDependOnToolsAndNeitherDependsOnCli() {
        String[] node = {"io.quorummq.node..", "io.quorummq.admin..", "io.quorummq.cluster..", "io.quorummq.config.."};
        String[] tools = {
            "io.quorummq.bench..",
            "io.quorummq.probe..",
            "io.quorummq.localcluster..",
            "io.quorummq.demo..",
            "io.quorummq.cmqclient..",
            "io.quorummq.endpoints..",
            "io.quorummq.process.."
        };
        noClasses()
                .that()
                .resideInAnyPackage(node)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(tools)
                .check(product);
        noClasses()
                .that()
                .resideOutsideOfPackages("io.quorummq", "io.quorummq.cli..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.quorummq.cli..")
                .check(product);
    }

    @Test
    void artemisServerClassesAreUsedInTwoPackagesOnly() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.quorummq.core.artemis..", "io.quorummq.replication.artemis..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(ARTEMIS_SERVER)
                .check(product);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.quorummq.core.(*)..").should().beFreeOfCycles().check(product);
        slices().matching("io.quorummq.replication.(*)..")
                .should()
                .beFreeOfCycles()
                .check(product);
        slices().matching("io.quorummq.control.(*)..").should().beFreeOfCycles().check(product);
        slices().matching("io.quorummq.node.(*)..").should().beFreeOfCycles().check(product);
        slices().matching("io.quorummq.cli.(*)..").should().beFreeOfCycles().check(product);
        slices().matching("io.quorummq.(*)..").should().beFreeOfCycles().check(product);
    }

    @Test
    void enginePackagesDependOnlyDownward() {
        slices().matching(ENGINE + ".(**)").should().beFreeOfCycles().check(product);

        // The plugin classes of broker.xml cannot change their package, but are a part of the configuration.
        var allowed = new ArrayList<String>();
        for (var group : ENGINE_GROUPS) {
            var own = group.equals("configuration")
                    ? List.of(ENGINE, ENGINE + ".configuration..")
                    : List.of(ENGINE + "." + group + "..");
            allowed.addAll(own);
            noClasses()
                    .that()
                    .resideInAnyPackage(own.toArray(String[]::new))
                    .should()
                    .dependOnClassesThat(packagesExcept(ENGINE + "..", allowed.toArray(String[]::new)))
                    .check(product);
        }
        classes()
                .that()
                .resideInAPackage(ENGINE + "..")
                .should()
                .resideInAnyPackage(allowed.toArray(String[]::new))
                .because("every group has a place in ENGINE_GROUPS")
                .check(product);
    }

    /** Any other caller would have to find out by itself whether a queue has stored the message. */
    @Test
    void onlyTheRouterRoutes() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(MessageRouter.class)
                .should()
                .accessTargetWhere(targetOwner(assignableTo(PostOffice.class)
                                .or(assignableTo(Bindings.class))
                                .or(assignableTo(Binding.class))
                                .or(assignableTo(Bindable.class)))
                        .and(target(nameMatching("route|routeWithAck|processRoute|redistribute")))
                        .and(DescribedPredicate.describe(
                                "of another class",
                                access -> !access.getTargetOwner().equals(access.getOriginOwner()))))
                .check(product);
    }

    @Test
    void onlyOneClassHasTheHooksOfASend() {
        methods()
                .that()
                .haveNameMatching("(before|after)(Send|MessageRoute)|on(Send|MessageRoute)Exception")
                .and()
                .haveRawParameterTypes(DescribedPredicate.describe(
                        "those of Artemis",
                        types -> types.stream().anyMatch(type -> type.isEquivalentTo(boolean.class))))
                .and()
                .areDeclaredInClassesThat()
                .resideInAPackage(ENGINE + "..")
                .should()
                .beDeclaredIn(ENGINE + ".engine.SendSteps")
                .check(product);
    }

    @Test
    void onlyOneClassBuildsDeadLetters() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(DeadLetters.class)
                .should()
                .accessTargetWhere(target(nameMatching("setDeadLetterReason")))
                .check(product);
        // Expired and moved messages also name their origin.
        noClasses()
                .that()
                .haveNameNotMatching(".*\\.(DeadLetters|MovedCopies)")
                .should()
                .accessTargetWhere(target(nameMatching("referenceOriginalMessage")))
                .check(product);
    }

    /** {@code RecordComponents} reads only this project's own records. */
    @Test
    void privateFieldsOfLibrariesAreDeclaredInTheirTablesOnly() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(PrivateField.class)
                .and()
                .doNotHaveFullyQualifiedName("io.quorummq.control.protocol.RecordComponents")
                .and()
                .doNotHaveSimpleName("ClassReplacement")
                .should()
                .accessTargetWhere(target(nameMatching("setAccessible|trySetAccessible|privateLookupIn")))
                .check(product);
        noClasses()
                .that()
                .doNotBelongToAnyOf(PrivateField.class, ArtemisFields.class, OpenWireFields.class, RatisFields.class)
                .should()
                .accessTargetWhere(targetOwner(type(PrivateField.class)).and(target(nameMatching("handle|named"))))
                .check(product);
    }

    /** Otherwise, a missing field would be noticed only when the node becomes the leader. */
    @Test
    void nodeResolvesPrivateFieldsBeforeItStarts() {
        assertThat(product.get(Node.class).getReferencedClassObjects())
                .map(reference -> reference.getValue().getName())
                .contains(ArtemisFields.class.getName(), OpenWireFields.class.getName(), RatisFields.class.getName());
    }

    /** These classes are missing from the class path of the JUnit extension, and only {@code Main} checks for that. */
    @Test
    void onlyMainDependsOnLoadTools() {
        String[] loadTools = {"io.quorummq.bench..", "io.quorummq.probe.."};
        String[] testTools = {"io.quorummq.torture..", "io.quorummq.testtools.."};
        noClasses()
                .that()
                .resideOutsideOfPackages(loadTools)
                .and()
                .resideOutsideOfPackages(testTools)
                .and()
                .doNotBelongToAnyOf(Main.class)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(loadTools)
                .check(product);
    }

    /** Faults do not depend on the clients, and the clients do not depend on them. */
    @Test
    void torturePackagesDependOnlyDownward() {
        noClasses()
                .that()
                .resideInAPackage("io.quorummq.torture.fault..")
                .should()
                .dependOnClassesThat(packagesExcept("io.quorummq.torture..", "io.quorummq.torture.fault.."))
                .check(product);
        slices().matching("io.quorummq.torture.(*)..").should().beFreeOfCycles().check(product);
    }

    /** A protocol parses requests and writes responses. In between, both are plain data. */
    @Test
    void requestPackageDoesNotDependOnProtocols() {
        noClasses()
                .that()
                .resideInAPackage("io.quorummq.rest.request..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.quorummq.rest.http..",
                        "org.eclipse.jetty..",
                        "jakarta..",
                        "org.glassfish..",
                        "com.fasterxml.jackson..")
                .check(product);
    }

    @Test
    void onlyHttpServersDependOnJaxRs() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.quorummq.rest.api..", "io.quorummq.rest.http..", "io.quorummq.admin..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("jakarta.ws.rs..", "org.glassfish.jersey..")
                .check(product);
    }

    @Test
    void pluginApiDependsOnlyOnJdkAndBundledPluginsOnlyOnIt() {
        classes()
                .that()
                .resideInAPackage("io.quorummq.plugin")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("io.quorummq.plugin", "java..", "org.jspecify..")
                .check(product);
        noClasses()
                .that()
                .resideInAPackage("io.quorummq.plugins")
                .should()
                .dependOnClassesThat(projectPackagesExcept("io.quorummq.plugins", "io.quorummq.plugin"))
                .check(product);
    }

    @Test
    void jmsAdapterDependsOnlyOnQpidAndJms() {
        classes()
                .that()
                .resideInAPackage("io.quorummq.jms..")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.quorummq.jms..",
                        "java..",
                        "javax.naming..",
                        "javax.net.ssl..",
                        "jakarta.jms..",
                        "org.apache.qpid.jms..",
                        "org.jspecify..",
                        "org.slf4j..")
                .check(product);
    }

    /** The tests of this safety rule prove nothing if the product decides by a copy of it. */
    @Test
    void theProductAppliesTheRuleForStartingWithAnEmptyDirectory() {
        var rule = product.get(MemberIdentity.State.class).getMethod("mayBeginEmpty");

        assertThat(rule.getCallsOfSelf()).as("calls of %s", rule.getName()).isNotEmpty();
    }

    @Test
    void timeAndRandomnessAreInjected() {
        noClasses()
                .should()
                .callMethodWhere(DescribedPredicate.describe(
                        "asks the machine for time, luck or sleep", ArchitectureTest::isUninjected))
                .check(product);
        noClasses().should().callConstructor(Random.class).check(product);
    }

    @Test
    void serverCreatesThreadsOnlyThroughThreads() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.quorummq.core..",
                        "io.quorummq.rest..",
                        "io.quorummq.sqs..",
                        "io.quorummq.replication..",
                        "io.quorummq.control..",
                        "io.quorummq.node..",
                        "io.quorummq.admin..")
                .and()
                .resideOutsideOfPackage("io.quorummq.core.thread")
                .should()
                .callCodeUnitWhere(
                        DescribedPredicate.describe("creates a thread or a pool", ArchitectureTest::createsThreads))
                .check(product);
    }

    @Test
    void simulatedControlPlaneTakesTimeAndThreadsFromItsScheduler() {
        var own = Set.of("nanoTime", "randomUUID", "delayedExecutor", "orTimeout", "completeOnTimeout", "commonPool");
        noClasses()
                .that()
                .resideInAnyPackage(Stream.of(
                                "layout", "leadership", "placement..", "replica", "split", "configuration", "recovery")
                        .map(name -> "io.quorummq.control." + name)
                        .toArray(String[]::new))
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "uses the machine's timers, threads or random numbers",
                        access -> access.getTargetOwner().getPackageName().equals("io.quorummq.core.thread")
                                ? access.getTargetOwner().getSimpleName().matches("Threads|Poller|SystemScheduler")
                                : access.getTargetOwner().getPackageName().startsWith("java.")
                                        && own.contains(access.getName())))
                .check(product);
    }

    private static boolean createsThreads(JavaCall<?> call) {
        var type = call.getTargetOwner();
        if (call.getName().equals(JavaConstructor.CONSTRUCTOR_NAME)) {
            return Stream.of(Thread.class, ThreadPoolExecutor.class, ForkJoinPool.class, Timer.class)
                    .anyMatch(type::isAssignableTo);
        }
        return type.isEquivalentTo(Executors.class) && call.getName().startsWith("new");
    }

    private static boolean isUninjected(JavaMethodCall call) {
        var methods = UNINJECTED.get(call.getTargetOwner().getName());
        return methods != null
                && methods.contains(call.getName())
                && call.getTarget().getRawParameterTypes().size() <= 1;
    }

    private static DescribedPredicate<com.tngtech.archunit.core.domain.JavaClass> projectPackagesExcept(
            String... allowed) {
        return packagesExcept("io.quorummq..", allowed);
    }

    private static DescribedPredicate<com.tngtech.archunit.core.domain.JavaClass> packagesExcept(
            String all, String... allowed) {
        return resideInAnyPackage(all).and(DescribedPredicate.not(resideInAnyPackage(allowed)));
    }
}
