package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.kvcluster.client.Kv;
import io.kvcluster.junit.TestStore;
import io.kvcluster.junit.WithKvStore;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.webmvc.test.autoconfigure.AutoConfigureMockMvc;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.web.servlet.assertj.MockMvcTester;

/** Runs the service against a real store, which is empty at the start of each test. */
@SpringBootTest
@AutoConfigureMockMvc
@WithKvStore
class PaymentsTest {
    @Autowired
    MockMvcTester http;

    @DynamicPropertySource
    static void useTheTestStore(DynamicPropertyRegistry properties) {
        TestStore.shared().variables().forEach((name, value) -> properties.add(name, () -> value));
    }

    @Test
    void aRepeatedPaymentIsChargedOnce(Kv kv) {
        assertThat(http.put().uri("/payments/41?account=ada&cents=30")).hasStatus(201);
        assertThat(http.put().uri("/payments/41?account=ada&cents=30")).hasStatus(200);

        assertThat(kv.get("shop/charged/ada")).hasValue("30");
    }

    @Test
    void aPaymentAddsToEarlierCharges(Kv kv) {
        kv.put("shop/charged/ada", "100");

        assertThat(http.put().uri("/payments/41?account=ada&cents=30")).hasStatus(201);

        assertThat(kv.getAll("shop/charged/")).containsExactly(entry("shop/charged/ada", "130"));
    }

    @Test
    void anotherPaymentCannotReuseAnId() {
        assertThat(http.put().uri("/payments/41?account=ada&cents=50")).hasStatus(201);
        assertThat(http.put().uri("/payments/41?account=ada&cents=60")).hasStatus(409);

        assertThat(http.get().uri("/accounts/ada/charged")).hasBodyTextEqualTo("50");
    }

    @Test
    void theHealthIncludesTheStore() {
        assertThat(http.get().uri("/actuator/health"))
                .bodyJson()
                .extractingPath("components.kv.status")
                .isEqualTo("UP");
    }
}
