package io.kvcluster.operator;

import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the operator in a pod, or elsewhere with a kubeconfig. Exit codes: 0 stopped, 1 startup failed, 2 invalid
 * configuration.
 */
public final class OperatorMain {
    private OperatorMain() {}

    public static void main(String[] args) throws InterruptedException {
        // Not at the default location, because other programs have this jar on their class path.
        System.setProperty("logback.configurationFile", "io/kvcluster/operator/logback.xml");
        Logger log = LoggerFactory.getLogger(OperatorMain.class);
        OperatorConfig config;
        try {
            config = OperatorConfig.fromEnvironment(System.getenv());
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage());
            System.exit(2);
            return;
        }
        try {
            Operator operator = start(config, log);
            Runtime.getRuntime().addShutdownHook(new Thread(operator::close, "shutdown"));
            log.atInfo()
                    .addKeyValue("namespaces", config.namespaces().isEmpty() ? "all" : config.namespaces())
                    .addKeyValue("nodeImage", config.nodeImage())
                    .addKeyValue("httpPort", operator.httpPort())
                    .log("operator started");
            // exit explicitly: threads that already started would keep the process alive
        } catch (RuntimeException | Error e) {
            log.error("failed to start the operator", e);
            System.exit(1);
        }
        new CountDownLatch(1).await();
    }

    /** Starts the operator, retrying after transient API server failures. */
    private static Operator start(OperatorConfig config, Logger log) {
        while (true) {
            try {
                return Operator.start(config, new KubernetesClientBuilder().build());
            } catch (RuntimeException e) {
                if (!ApiServerAvailability.isTransientFailure(e)) {
                    throw e;
                }
                log.warn(
                        "event=start-interrupted why=\"{}\" : the API server became unavailable, retrying startup",
                        e.getMessage());
            }
        }
    }
}
