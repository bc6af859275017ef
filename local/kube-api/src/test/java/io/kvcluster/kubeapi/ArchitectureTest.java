package io.kvcluster.kubeapi;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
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

/** Checks the allowed dependencies between packages, and that this module uses no other kvcluster module. */
class ArchitectureTest {
    private static final String ROOT = "io.kvcluster.kubeapi";
    private static final JavaClasses ALL = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages(ROOT);

    private static final Map<String, List<String>> ALLOWED_DEPENDENCIES = Map.ofEntries(
            Map.entry("json", List.of()),
            Map.entry("error", List.of("json")),
            Map.entry("schema", List.of("json", "error")),
            Map.entry("cel", List.of("json", "error", "schema")),
            Map.entry("select", List.of("json", "error")),
            Map.entry("patch", List.of("json", "error", "schema")),
            Map.entry("store", List.of("json", "error")),
            Map.entry("table", List.of("json")),
            Map.entry("kind", List.of("json", "error", "schema", "store", "table")),
            Map.entry("builtin", List.of("json", "error", "schema", "store", "table", "select", "cel", "kind")),
            Map.entry("apply", List.of("json", "error", "schema", "kind")),
            Map.entry("webhook", List.of("json", "error", "kind", "select", "patch")),
            Map.entry(
                    "resource",
                    List.of(
                            "json", "error", "schema", "cel", "select", "patch", "store", "kind", "builtin", "apply",
                            "webhook")),
            Map.entry(
                    "http",
                    List.of("json", "error", "schema", "select", "store", "table", "kind", "builtin", "resource")));

    @TestFactory
    Stream<DynamicTest> eachPackageUsesOnlyAllowedPackages() {
        return ALLOWED_DEPENDENCIES.entrySet().stream()
                .map(room -> DynamicTest.dynamicTest(room.getKey(), () -> {
                    String[] others = ALLOWED_DEPENDENCIES.keySet().stream()
                            .filter(name -> !name.equals(room.getKey())
                                    && !room.getValue().contains(name))
                            .map(name -> ROOT + "." + name)
                            .toArray(String[]::new);
                    noClasses()
                            .that()
                            .resideInAPackage(ROOT + "." + room.getKey())
                            .should()
                            .dependOnClassesThat()
                            .resideInAnyPackage(others)
                            .check(ALL);
                }));
    }

    @Test
    void everyPackageIsListedAndFreeOfCycles() {
        classes()
                .should()
                .resideInAnyPackage(Stream.concat(
                                Stream.of(ROOT),
                                ALLOWED_DEPENDENCIES.keySet().stream().map(name -> ROOT + "." + name))
                        .toArray(String[]::new))
                .check(ALL);
        slices().matching(ROOT + ".(**)").should().beFreeOfCycles().check(ALL);
    }

    @Test
    void dependsOnNoOtherKvclusterModule() {
        noClasses()
                .should()
                .dependOnClassesThat(resideInAPackage("io.kvcluster..").and(resideOutsideOfPackage(ROOT + "..")))
                .check(ALL);
    }

    @Test
    void httpServerAndCelLibrariesAreConfinedToTheirPackages() {
        noClasses()
                .that()
                .resideOutsideOfPackage(ROOT + ".http")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("com.sun.net.httpserver..")
                .check(ALL);
        noClasses()
                .that()
                .resideOutsideOfPackage(ROOT + ".cel")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("dev\\.cel\\..*(Compiler|Runtime|Ast).*")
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
