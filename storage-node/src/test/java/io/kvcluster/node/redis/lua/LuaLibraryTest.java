package io.kvcluster.node.redis.lua;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvcluster.node.redis.ScriptThreads;
import io.kvcluster.node.seams.SimClock;
import io.kvcluster.node.seams.SimEnvironment;
import io.kvcluster.node.seams.SimWorld;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Needs a process of its own, in which the library is not loaded yet. */
@Tag("tier2")
class LuaLibraryTest {
    static final class NewProcess {
        private NewProcess() {}

        public static void main(String[] arguments) {
            SimWorld world = new SimWorld(1);
            ScriptThreads.onDemand(
                    new SimEnvironment(world, new SimClock(world), null, "node", "", _ -> {}), () -> true);
            String architecture = System.setProperty("os.arch", "s390x");
            System.out.println("first: " + Interpreter.compile("return 1".getBytes(UTF_8)));
            System.setProperty("os.arch", architecture);
            System.out.println("second: " + Interpreter.compile("return 1".getBytes(UTF_8)));
        }
    }

    @Test
    void theFirstScriptLoadsItAndAFailureIsOnlyThatScriptsError() throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        NewProcess.class.getName())
                .redirectErrorStream(true)
                .start();

        assertThat(process.getInputStream())
                .asString(UTF_8)
                .contains("first: ERR the script was not run, because the node cannot load the native library")
                .contains("second: null");
        assertThat(process.waitFor()).isZero();
    }
}
