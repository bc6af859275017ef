package io.kvcluster.e2e.launch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the build scripts in a partial checkout. The PATH has only basic tools, and fakes that print their arguments. */
@Tag("slow")
class BuildScriptsTest {
    private static final String BASIC_TOOLS =
            "awk bash basename cat chmod cmp cp dirname echo env find grep ln make mkdir mktemp readlink rm sed sh sort touch tr xargs";

    @TempDir
    Path checkout;

    private record Result(int exitCode, String output) {}

    @BeforeEach
    void createCheckout() throws Exception {
        Process copy = new ProcessBuilder("bash", "-ec", """
                        mkdir "$0/path" "$0/e2e"
                        cp -r ../Makefile ../pom.xml ../build "$0"
                        cp k3d "$0/e2e"
                        for tool in $1; do ln -s "$(type -P $tool)" "$0/path"; done""", checkout.toString(), BASIC_TOOLS).start();
        assertThat(copy.waitFor()).isZero();
        fake("mvnw", "exit 1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            images IMAGE_BUILD="podman build" | 28.2.2   | none    | podman is not installed
            images IMAGE_BUILD=               | 28.2.2   | none    | must be a command
            images                            | 28.2.2   | version | Start the engine
            images                            | 28.2.2   | buildx  | buildx plugin is missing
            images                            | 19.03.15 | none    | need 20.10 or newer
            e2e-k3s -o linux                  | 28.2.2   | none    | needs helm
            scan                              | 28.2.2   | none    | needs grype
            """)
    void aMissingPrerequisiteFailsBeforeMavenRuns(String arguments, String engine, String failing, String message)
            throws Exception {
        fakeDocker("28.2.2", engine, failing);

        Result result = run("make " + arguments);

        assertThat(result.output()).contains(message).doesNotContain("mvnw");
        assertThat(result.exitCode()).isNotZero();
    }

    @Test
    void dockerBefore23BuildsWithBuildKit() throws Exception {
        fakeDocker("20.10.24", "20.10.24", "buildx");

        Result result = run("make images -o image-inputs");

        assertThat(result.output()).contains("BuildKit=1").doesNotContain("BuildKit=\n");
        assertThat(result.exitCode()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"build/s3-server data", "build/test unit", "build/test-main ring Main"})
    void scriptsUseTheWrapperWithoutMaven(String command) throws Exception {
        assertThat(run(command).output()).contains("ran mvnw");
    }

    @ParameterizedTest
    @CsvSource({"3.x, mvnw", "3.9.16, mvnw", "3.10.0, mvn", "4.0.0, mvn"})
    void makeUsesAnInstalledMavenOnlyIfItIsNewEnough(String version, String expected) throws Exception {
        fake("path/mvn", "exit 1");
        Files.createFile(Files.createDirectory(checkout.resolve("lib")).resolve("maven-core-" + version + ".jar"));

        assertThat(run("make fmt").output()).contains("ran " + expected + " -q");
    }

    @ParameterizedTest
    @CsvSource({"amd64, arm64.tar is missing", "amd64 arm64, 'must contain operator for arm64, but has amd64'"})
    void publishPushesNothingUnlessAllImagesExist(String saved, String message) throws Exception {
        fake("path/git", "case $1 in tag) echo v1.0.0 ;; describe) echo 12345678 ;; esac");
        fake("path/docker", "[ $1 != image ] || echo amd64");
        for (String tool : List.of("helm", "cosign", "gh")) {
            fake("path/" + tool, "");
        }
        for (String architecture : saved.split(" ", -1)) {
            Files.createFile(Files.createDirectories(checkout.resolve("target/images"))
                    .resolve("12345678-" + architecture + ".tar"));
        }

        Result result = run("build/publish 1.0.0 localhost/kv");

        assertThat(result.output()).contains(message).doesNotContain("push");
        assertThat(result.exitCode()).isEqualTo(2);
    }

    @Test
    void k3dStopsIfOneMachineLacksTheImages() throws Exception {
        fake("path/k3d", "[ \"$1 $2\" != 'cluster get' ]");
        fake("path/helm", "");
        fake("path/kubectl", "[ $1 != get ] || printf 'first 1 2\\nsecond 3 4\\n'");
        fake("path/docker", "case $1 in save) touch $3 ;; exec) [ $3 != second ] ;; *) exit 1 ;; esac");

        Result result = run("OPERATOR_IMAGE=o NODE_IMAGE=n e2e/k3d");

        assertThat(result.output()).contains("cannot import the images into second", "ran k3d cluster delete");
        assertThat(result.exitCode()).isEqualTo(1);
    }

    @Test
    void everyUserCanReadAnInstallationFromAPrivateCheckout() throws Exception {
        Files.writeString(checkout.resolve("build/Licences.java"), "void main() {}");

        Result result = run("""
                umask 077
                mkdir -p bin docs examples helm/kvcluster {cli,local,operator,storage-node}/target/lib
                touch bin/kv docs/a.md examples/a.yaml {README,CHANGELOG,SECURITY}.md LICENSE
                for module in cli local operator storage-node; do touch $module/target/{$module,lib/$module}.jar; done
                make install -o stamped-programs PREFIX=prefix""");

        assertThat(result.exitCode()).as(result.output()).isZero();
        try (Stream<Path> installed = Files.walk(checkout.resolve("prefix"))) {
            assertThat(installed)
                    .allSatisfy(file -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                            .matches("rwx...r-x|rw-...r--"));
        }
    }

    private void fakeDocker(String client, String engine, String failing) throws IOException {
        fake("path/docker", """
                case $1 in
                    %s) exit 1 ;;
                    --version) echo "Docker version %s, build 0" ;;
                    version) echo %s ;;
                    build) echo "BuildKit=$DOCKER_BUILDKIT" ;;
                esac""".formatted(failing, client, engine));
    }

    private void fake(String program, String script) throws IOException {
        Path file = Files.writeString(checkout.resolve(program), "#!/bin/sh\necho \"ran ${0##*/} $*\" >&2\n" + script);
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private Result run(String command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-ec", command)
                .directory(checkout.toFile())
                .redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().put("PATH", checkout.resolve("path").toString());
        builder.environment().put("HOME", checkout.toString());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return new Result(process.waitFor(), output);
    }
}
