package example;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.webmvc.test.autoconfigure.AutoConfigureMockMvc;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;

/** Runs the service against the node image, with Testcontainers. */
@SpringBootTest
@AutoConfigureMockMvc
@Testcontainers
class ContainerIT {
    @Container
    static final GenericContainer<?> STORE = new GenericContainer<>(
                    System.getenv().getOrDefault("KV_IMAGE", "kvcluster/storage-node:dev"))
            .withEnv("KV_TOKEN", "test")
            .withExposedPorts(50051, 8080, 6379)
            .waitingFor(Wait.forHttp("/health/ready").forPort(8080));

    @Autowired
    MockMvcTester http;

    @DynamicPropertySource
    static void useTheContainer(DynamicPropertyRegistry properties) {
        properties.add("KV_SERVER", () -> STORE.getHost() + ":" + STORE.getMappedPort(50051));
        properties.add("KV_PLAINTEXT_TOKEN", () -> "test");
        properties.add("KV_CREDENTIALS", () -> "");
    }

    /** If the application has a Redis client, send FLUSHALL with that. */
    @BeforeEach
    void emptyTheStore() throws IOException {
        try (Socket redis = new Socket(STORE.getHost(), STORE.getMappedPort(6379))) {
            redis.getOutputStream().write("AUTH test\r\nFLUSHALL\r\n".getBytes(StandardCharsets.UTF_8));
            assertThat(redis.getInputStream().readNBytes(10)).asString().isEqualTo("+OK\r\n+OK\r\n");
        }
    }

    @RepeatedTest(2)
    void eachTestStartsWithoutPayments() {
        assertThat(http.put().uri("/payments/41?account=ada&cents=30")).hasStatus(201);
        assertThat(http.put().uri("/payments/41?account=ada&cents=30")).hasStatus(200);

        assertThat(http.get().uri("/accounts/ada/charged")).hasBodyTextEqualTo("30");
    }
}
