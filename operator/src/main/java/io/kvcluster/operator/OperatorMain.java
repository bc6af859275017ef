package io.kvcluster.operator;

import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the operator in a pod, or anywhere with a kubeconfig. Exit codes: 0 stopped, 1 could not start, 2 wrong configuration. */
public final class OperatorMain {
    private OperatorMain() {}

    public static void main(String[] args) throws InterruptedException {
        // Only for this program: others may have its jar on their class path.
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
                    .log("the operator runs");
        } catch (RuntimeException | Error e) { // otherwise threads that have started keep the process alive
            log.error("the operator could not start", e);
            System.exit(1);
        }
        new CountDownLatch(1).await();
    }

    /** Once more when it was the API server's fault. */
    private static Operator start(OperatorConfig config, Logger log) {
        while (true) {
            try {
                return Operator.start(config, new KubernetesClientBuilder().build());
            } catch (RuntimeException e) {
                if (!ApiServerAway.isReason(e)) {
                    throw e;
                }
                log.warn(
                        "event=start-interrupted why=\"{}\" : the API server went away, so from the beginning",
                        e.getMessage());
            }
        }
    }
}
