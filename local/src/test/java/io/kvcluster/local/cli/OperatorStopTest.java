package io.kvcluster.local.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.javaoperatorsdk.operator.api.config.BaseConfigurationService;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Operator SDK exits the process after a fatal informer error. With the logging of {@code kv local}, the terminal shows why. */
class OperatorStopTest {
    @TempDir
    Path folder;

    @Test
    void theReasonIsPrinted() throws Exception {
        Path log = folder.resolve("local.log");
        String java = ProcessHandle.current().info().command().orElseThrow();
        Process process = new ProcessBuilder(
                        java,
                        "-Dlogback.configurationFile=logback-local.xml",
                        "-Dkvcluster.local.log=" + log,
                        "-cp",
                        System.getProperty("java.class.path"),
                        FailingInformer.class.getName())
                .start();

        assertThat(process.getErrorStream())
                .asString(StandardCharsets.UTF_8)
                .contains("the operator stopped", "unreadable watch event", log.toString());
        assertThat(process.waitFor()).isEqualTo(1);
    }

    /** Reports the failure of a running informer to the SDK's own handler. */
    static final class FailingInformer {
        private FailingInformer() {}

        public static void main(String[] args) {
            SharedIndexInformer<?> informer = (SharedIndexInformer<?>) Proxy.newProxyInstance(
                    FailingInformer.class.getClassLoader(),
                    new Class<?>[] {SharedIndexInformer.class},
                    (_, method, _) -> method.getReturnType() == boolean.class
                            ? true
                            : method.getReturnType() == Class.class ? Pod.class : "pods");
            new BaseConfigurationService()
                    .getInformerStoppedHandler()
                    .orElseThrow()
                    .onStop(informer, new IllegalStateException("unreadable watch event"));
        }
    }
}
