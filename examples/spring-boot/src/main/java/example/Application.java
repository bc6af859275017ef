package example;

import io.kvcluster.client.Kv;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.KvException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/** A service that records payments. The variables {@code KV_SERVER} and {@code KV_CREDENTIALS} name its store. */
@SpringBootApplication
public class Application {
    public static void main(String[] args) {
        SpringApplication.run(Application.class, args);
    }

    /** Spring's environment has the variables, and lets a test override them. Spring closes the client at shutdown. */
    @Bean
    Kv kv(Environment environment) {
        return Kv.connect(KvClientConfig.fromEnvironment(environment::getProperty));
    }

    /** A read under the service's own prefix checks the connection, the credentials and the permission. */
    @Bean
    HealthIndicator kvHealthIndicator(Kv kv) {
        return () -> {
            try {
                kv.get("shop/health");
                return Health.up().build();
            } catch (KvException e) {
                return Health.down(e).build();
            }
        };
    }
}
