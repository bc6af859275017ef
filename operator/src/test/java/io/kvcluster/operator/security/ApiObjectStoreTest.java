package io.kvcluster.operator.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Throwables;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnableKubernetesMockClient(https = false)
class ApiObjectStoreTest {
    private static final String MARKED = "marked-secret";

    private KubernetesClient client;
    private KubernetesMockServer server;

    @ParameterizedTest
    @CsvSource({
        "422, Invalid value, HTTP status 422",
        "400, admission webhook denied, admission control",
        "403, exceeded quota, ResourceQuota",
        "403, forbidden, grant the operator"
    })
    void anErrorNamesTheCauseWithoutQuotingTheResponse(int code, String response, String expected) {
        server.expect()
                .post()
                .withPath("/api/v1/namespaces/ns/secrets")
                .andReturn(
                        code,
                        new StatusBuilder()
                                .withCode(code)
                                .withMessage(response + ": " + MARKED)
                                .build())
                .once();
        ObjectStore.Item item = new ObjectStore.Item(
                ObjectStore.Kind.SECRET,
                new ObjectMetaBuilder().withNamespace("ns").withName("demo-ca").build(),
                Map.of("ca.key", MARKED));
        assertThatThrownBy(() -> new ApiObjectStore(client).put(item))
                .isInstanceOfSatisfying(ObjectStore.Failure.class, failure -> {
                    assertThat(failure.isRefusal()).isTrue();
                    assertThat(Throwables.getStackTraceAsString(failure))
                            .contains("cannot create Secret/demo-ca", expected)
                            .doesNotContain(MARKED);
                });
    }

    @Test
    void annotatingAPodNeedsOnlyThePatchPermission() throws ObjectStore.Failure {
        server.expect()
                .patch()
                .withPath("/api/v1/namespaces/ns/pods/demo-0")
                .andReturn(200, new PodBuilder().build())
                .once();
        new ApiObjectStore(client).annotatePod("ns", "demo-0", VolumeRefresh.ANNOTATION, "2.1");
        assertThat(server.getRequestCount()).isEqualTo(1);
    }
}
