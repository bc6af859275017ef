package io.kvcluster.local;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Checks the allowed dependencies between packages. */
class ArchitectureTest {
    private static final String ROOT = "io.kvcluster.local";
    private static final JavaClasses ALL = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(ROOT);

    private static final List<String> PACKAGES = List.of("controllers", "kubelet", "proxy", "cli");

    /** Maps each package to the packages that it may use. */
    private static final Map<String, List<String>> ALLOWED_DEPENDENCIES =
            Map.of("controllers", List.of(), "kubelet", List.of("controllers"), "proxy", List.of());

    @TestFactory
    Stream<DynamicTest> eachPackageUsesOnlyAllowedPackages() {
        return ALLOWED_DEPENDENCIES.entrySet().stream()
                .map(room -> DynamicTest.dynamicTest(room.getKey(), () -> {
                    Stream<String> others = PACKAGES.stream()
                            .filter(name -> !name.equals(room.getKey())
                                    && !room.getValue().contains(name))
                            .map(name -> ROOT + "." + name);
                    noClasses()
                            .that()
                            .resideInAPackage(ROOT + "." + room.getKey())
                            .should()
                            .dependOnClassesThat()
                            .resideInAnyPackage(
                                    Stream.concat(others, Stream.of(ROOT)).toArray(String[]::new))
                            .check(ALL);
                }));
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching(ROOT + ".(**)").should().beFreeOfCycles().check(ALL);
    }

    @Test
    void controllersWorkOnObjectsAndNotOverHttp() {
        noClasses()
                .that()
                .resideInAPackage(ROOT + ".controllers")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.kvcluster.kubeapi.http")
                .check(ALL);
    }

    @Test
    void onlyTheCommandLineStartsTheOperator() {
        noClasses()
                .that()
                .resideOutsideOfPackage(ROOT + ".cli")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.kvcluster.operator..")
                .check(ALL);
    }

    @Test
    void doesNotDependOnStorageNodeClasses() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.kvcluster.node..")
                .check(ALL);
    }

    @Test
    void everyPackageIsNullMarked() {
        classes()
                .that()
                .haveSimpleName("package-info")
                .should()
                .beAnnotatedWith(org.jspecify.annotations.NullMarked.class)
                .check(ALL);
    }
}
