package io.kvcluster.operator.definition;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.server.mock.EnableKubernetesMockClient;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.kvcluster.crd.KvCluster;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Checks the log output of CRD updates. */
@EnableKubernetesMockClient(https = false)
class CrdManagerTest {
    private static final String PATH = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/" + InstalledCrd.NAME;

    private final Logger logger = (Logger) LoggerFactory.getLogger(CrdInstaller.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private KubernetesClient client;
    private KubernetesMockServer server;

    @BeforeEach
    void captureLog() {
        log.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(log);
    }

    @AfterEach
    void releaseLog() {
        logger.detachAppender(log);
        logger.setLevel(null);
    }

    @Test
    void aRefusedUpdateIsLoggedOnceAsAWarningAndNotAsAnUpdate() {
        serveOlderDefinition();
        server.expect()
                .put()
                .withPath(PATH)
                .andReturn(
                        403,
                        new StatusBuilder()
                                .withCode(403)
                                .withMessage("denied by a policy")
                                .build())
                .always();

        InstalledCrd definition = new InstalledCrd(client, InstantSource.system());
        definition.installOrUpgrade();
        definition.installOrUpgrade();

        assertThat(log.list).singleElement().satisfies(event -> {
            assertThat(event.getLevel()).isEqualTo(Level.WARN);
            assertThat(event.getFormattedMessage()).contains("event=crd-not-updated", "denied by a policy");
        });
    }

    @Test
    void anUpdateIsLoggedWithThePreviousRevision() {
        CustomResourceDefinition older = serveOlderDefinition();
        server.expect().put().withPath(PATH).andReturn(200, older).once();

        new InstalledCrd(client, InstantSource.system()).installOrUpgrade();

        assertThat(log.list.getFirst().getFormattedMessage())
                .matches("event=crd-updated revision=[1-9][0-9]* was=0 crd=kvclusters.kvcluster.io");
    }

    private CustomResourceDefinition serveOlderDefinition() {
        CustomResourceDefinition older = client.apiextensions()
                .v1()
                .customResourceDefinitions()
                .load(KvCluster.class.getResourceAsStream(KvCluster.CRD_RESOURCE))
                .item();
        older.getMetadata().setAnnotations(Map.of());
        older.getMetadata().setResourceVersion("1");
        server.expect().get().withPath(PATH).andReturn(200, older).always();
        return older;
    }
}
