package io.kvcluster.e2e.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.kvcluster.crd.KvClusterStatus;
import io.kvcluster.crd.Security;
import io.kvcluster.crd.SecurityState;
import io.kvcluster.e2e.cluster.ClientTls;
import io.kvcluster.e2e.cluster.Cluster;
import io.kvcluster.e2e.cluster.CredentialsFiles;
import io.kvcluster.e2e.cluster.NodeClient;
import io.kvcluster.e2e.testbed.PodAddress;
import io.kvcluster.e2e.testbed.Target;
import io.kvcluster.proto.admin.NodeAdminServiceGrpc;
import io.kvcluster.proto.admin.WatchStatusRequest;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.Token;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/** Changes the security settings of a cluster, and observes their effect on its nodes. */
record SecuredCluster(Cluster cluster) {
    /** A change has up to three steps, and each waits for the kubelets to update the volume. */
    private static final Duration CHANGE_LIMIT = Duration.ofMinutes(12);

    private static final int SOCKET_TIMEOUT_MILLIS = 10_000;

    /** Merges the fields into {@code spec.security}. */
    void patch(Map<String, Object> fields) {
        cluster.patchSpec(Serialization.asJson(Map.of("security", fields)));
    }

    /** Like {@link #patch}, and waits until every node uses the result. */
    void change(Map<String, Object> fields) {
        long before = Objects.requireNonNull(state().revision());
        patch(fields);
        awaitApplied("past revision " + before, state -> Objects.requireNonNull(state.revision()) > before);
    }

    SecurityState state() {
        return cluster.status().map(KvClusterStatus::security).orElseThrow();
    }

    /** Returns the condition Secured. */
    Condition condition() {
        return cluster.condition(SecurityState.CONDITION).orElseThrow();
    }

    /** Waits until every node uses the current settings, and they satisfy the predicate. */
    void awaitApplied(String description, Predicate<SecurityState> expected) {
        cluster.awaitStatus(
                description,
                CHANGE_LIMIT,
                status -> Optional.ofNullable(status.security())
                        .filter(state -> Objects.equals(
                                        state.updatedPods(), status.members().size())
                                && !status.members().isEmpty())
                        .filter(expected)
                        .isPresent());
        cluster.awaitSettled(CHANGE_LIMIT);
    }

    /** Also checks that the peer ports behave as the status says. */
    void awaitStage(SecurityState.PeerTlsStage stage) {
        cluster.awaitStatus(
                "at the stage " + stage,
                CHANGE_LIMIT,
                status -> status.security() != null && status.security().peerTls() == stage);
        cluster.awaitSettled(CHANGE_LIMIT);
        boolean plaintext = stage != SecurityState.PeerTlsStage.STRICT;
        await("the peer ports " + (plaintext ? "accept" : "refuse") + " plaintext")
                .atMost(CHANGE_LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> cluster.nodes().stream().allMatch(node -> peerPortAcceptsPlaintext(node) == plaintext));
        assertThat(state().peerTls()).isEqualTo(stage);
    }

    void setClientAuth(Security.ClientAuth mode, List<Map<String, Object>> access) {
        patch(Map.of("clientAuth", mode, "access", access));
        awaitApplied("in the mode " + mode, state -> state.clientAuth() == mode);
    }

    private static boolean peerPortAcceptsPlaintext(NodeClient node) {
        ManagedChannel channel = NettyChannelBuilder.forAddress(
                        node.address().host(), node.address().peerPort())
                .usePlaintext()
                .build();
        try {
            return NodeAdminServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(SOCKET_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                    .watchStatus(WatchStatusRequest.getDefaultInstance())
                    .next()
                    .getName()
                    .equals(node.name());
        } catch (StatusRuntimeException e) {
            assertThat(e.getStatus().getCode())
                    .as("response of %s", node.name())
                    .isNotEqualTo(Status.Code.DEADLINE_EXCEEDED);
            return false;
        } finally {
            channel.shutdownNow();
        }
    }

    /** Renews the node certificate, and waits until every node presents the new one. */
    void renewCertificate() {
        Set<X509Certificate> before = servedCertificates(anonymous());
        cluster.annotate(Security.RENEW_ANNOTATION, Security.RENEW_NODE);
        await("every node presents a new certificate")
                .atMost(CHANGE_LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> Collections.disjoint(servedCertificates(anonymous()), before));
        assertThat(cluster.find().orElseThrow().getMetadata().getAnnotations())
                .doesNotContainKey(Security.RENEW_ANNOTATION);
    }

    /** Rotates the CA, and waits until no node trusts the old one. */
    void rotateCa() {
        List<X509Certificate> before = anonymous().trust();
        cluster.annotate(Security.RENEW_ANNOTATION, Security.RENEW_CA);
        await("the old CA is removed")
                .atMost(CHANGE_LIMIT)
                .pollInterval(Duration.ofMillis(500))
                .until(() -> Collections.disjoint(anonymous().trust(), before));
        awaitApplied("at the end of its CA rotation", state -> state.caRotation() == null);
    }

    /** Deletes the pod, and waits until the cluster has settled with its replacement. */
    void restart(String pod) {
        Target target = cluster.target();
        String before = cluster.incarnations().get(pod);
        target.client().pods().inNamespace(target.namespace()).withName(pod).delete();
        await(pod + " is replaced")
                .atMost(target.patience())
                .pollInterval(Cluster.POLL)
                .until(() -> !cluster.incarnations().getOrDefault(pod, before).equals(before)
                        && cluster.pod(pod).filter(Cluster::isReady).isPresent());
        cluster.awaitSettled();
    }

    /** Waits until the condition Secured has this reason and mentions the text. */
    void awaitCondition(String reason, String text) {
        await().atMost(cluster.target().patience()).untilAsserted(() -> {
            assertThat(condition().getMessage()).contains(text);
            assertThat(condition().getReason()).isEqualTo(reason);
        });
    }

    /** Returns the content of the ConfigMap NAME-trust. */
    Credentials anonymous() {
        return CredentialsFiles.parse(trustMap().require().getData());
    }

    Resource<ConfigMap> trustMap() {
        return cluster.target()
                .client()
                .configMaps()
                .inNamespace(cluster.target().namespace())
                .withName(cluster.name() + "-trust");
    }

    Credentials credentials(Token token) {
        return withToken(anonymous(), token);
    }

    static Credentials withToken(Credentials trust, Token token) {
        return new Credentials(trust.trust(), trust.serverName(), Optional.of(token), Optional.empty());
    }

    /** Returns the certificates on the nodes' gRPC ports, which these credentials must trust. */
    Set<X509Certificate> servedCertificates(Credentials credentials) {
        return cluster.nodes().stream()
                .map(node -> servedCertificate(node.address(), credentials))
                .collect(Collectors.toSet());
    }

    private static X509Certificate servedCertificate(PodAddress address, Credentials credentials) {
        try (SSLSocket socket = (SSLSocket)
                ClientTls.context(credentials).getSocketFactory().createSocket(address.host(), address.grpcPort())) {
            SSLParameters parameters = ClientTls.parameters(credentials);
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            socket.setSoTimeout(SOCKET_TIMEOUT_MILLIS);
            socket.startHandshake();
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        } catch (IOException e) {
            throw new UncheckedIOException("TLS handshake with " + address, e);
        }
    }

    /** Returns the sum over all nodes of the metric's series that contain every label. */
    long sum(String metric, String... labels) {
        return Math.round(cluster.nodes().stream()
                .flatMap(node -> node.metrics().containing(labels).named(metric).stream())
                .mapToDouble(Double::doubleValue)
                .sum());
    }

    long elections() {
        return sum("kvstore_elections_won_total");
    }

    static void assertRefused(NodeClient.Response response, int status, String reason) {
        assertThat(response.status()).as("%s", response).isEqualTo(status);
        assertThat(response.reason()).isEqualTo(reason);
    }

    static void assertServed(NodeClient.Response response) {
        assertThat(response.status()).as("%s", response).isEqualTo(200);
    }
}
