package io.kvcluster.operator;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

/** Checks the dependencies between the operator's packages. */
class ArchitectureTest {
    private static final String ROOT = "io.kvcluster.operator";
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(ROOT);

    @Test
    void packagesFollowTheLayering() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("root")
                .definedBy(ROOT)
                .layer("cluster")
                .definedBy(ROOT + ".cluster")
                .layer("backup")
                .definedBy(ROOT + ".backup")
                .layer("console")
                .definedBy(ROOT + ".console")
                .layer("status")
                .definedBy(ROOT + ".status")
                .layer("rollout")
                .definedBy(ROOT + ".rollout")
                .layer("moves")
                .definedBy(ROOT + ".moves")
                .layer("restore")
                .definedBy(ROOT + ".restore")
                .layer("link")
                .definedBy(ROOT + ".link")
                .layer("security")
                .definedBy(ROOT + ".security")
                .layer("volumes")
                .definedBy(ROOT + ".volumes")
                .layer("observation")
                .definedBy(ROOT + ".observation")
                .layer("nodeadmin")
                .definedBy(ROOT + ".nodeadmin")
                .layer("definition")
                .definedBy(ROOT + ".definition")
                .layer("resources")
                .definedBy(ROOT + ".resources")
                .whereLayer("root")
                .mayNotBeAccessedByAnyLayer()
                .whereLayer("cluster")
                .mayOnlyBeAccessedByLayers("root")
                .whereLayer("backup")
                .mayOnlyBeAccessedByLayers("cluster", "root")
                .whereLayer("console")
                .mayOnlyBeAccessedByLayers("root")
                .whereLayer("status")
                .mayOnlyBeAccessedByLayers("cluster")
                .whereLayer("rollout")
                .mayOnlyBeAccessedByLayers("cluster")
                .whereLayer("moves")
                .mayOnlyBeAccessedByLayers("cluster", "status", "console")
                .whereLayer("restore")
                .mayOnlyBeAccessedByLayers("cluster", "status")
                .whereLayer("link")
                .mayOnlyBeAccessedByLayers("cluster", "moves")
                .whereLayer("security")
                .mayOnlyBeAccessedByLayers("cluster", "console", "status", "root")
                .whereLayer("volumes")
                .mayOnlyBeAccessedByLayers("cluster", "moves", "status")
                .whereLayer("definition")
                .mayOnlyBeAccessedByLayers("backup", "cluster", "root")
                .whereLayer("observation")
                .mayOnlyBeAccessedByLayers(
                        "backup",
                        "cluster",
                        "console",
                        "status",
                        "rollout",
                        "moves",
                        "volumes",
                        "restore",
                        "link",
                        "security",
                        "root")
                .whereLayer("nodeadmin")
                .mayOnlyBeAccessedByLayers(
                        "backup",
                        "cluster",
                        "console",
                        "status",
                        "rollout",
                        "moves",
                        "observation",
                        "restore",
                        "link",
                        "security",
                        "root")
                .check(CLASSES);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching(ROOT + ".(*)..").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void onlyNodeAdminKnowsGrpcAndTheAdminProtocol() {
        noClasses()
                .that()
                .resideOutsideOfPackage(ROOT + ".nodeadmin")
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.grpc..", "io.kvcluster.proto.admin.."))
                .check(CLASSES);
    }

    @Test
    void onlyClusterAndRootKnowTheFramework() {
        noClasses()
                .that()
                .resideOutsideOfPackages(ROOT, ROOT + ".cluster")
                .should()
                .dependOnClassesThat(resideInAPackage("io.javaoperatorsdk.."))
                .check(CLASSES);
    }

    @Test
    void decisionsDoNotTalkToAnApiServer() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        ROOT + ".status",
                        ROOT + ".rollout",
                        ROOT + ".moves",
                        ROOT + ".volumes",
                        ROOT + ".restore",
                        ROOT + ".link",
                        ROOT + ".resources")
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("io.fabric8.kubernetes.client.KubernetesClient")
                .check(CLASSES);
    }

    @Test
    void onlyTheRootPackageReadsTheSystemClock() {
        noClasses()
                .that()
                .resideOutsideOfPackage(ROOT)
                .should()
                .callMethod(System.class, "currentTimeMillis")
                .orShould()
                .callMethod(System.class, "nanoTime")
                .orShould()
                .callMethod(java.time.Instant.class, "now")
                .check(CLASSES);
    }

    @Test
    void operatorDoesNotDependOnNodeClasses() {
        noClasses()
                .should()
                .dependOnClassesThat(resideInAPackage("io.kvcluster.node.."))
                .check(CLASSES);
    }

    @Test
    void resourcesAreFinal() {
        classes()
                .that()
                .resideInAPackage(ROOT + ".resources")
                .and()
                .areTopLevelClasses()
                .and()
                .doNotHaveSimpleName("package-info")
                .should()
                .haveModifier(com.tngtech.archunit.core.domain.JavaModifier.FINAL)
                .check(CLASSES);
    }
}
