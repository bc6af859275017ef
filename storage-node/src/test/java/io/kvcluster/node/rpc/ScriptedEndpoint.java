package io.kvcluster.node.rpc;

import io.kvcluster.node.link.ReplicationEndpoint;
import io.kvcluster.proto.link.ClusterDescription;
import io.kvcluster.proto.link.HandshakeRequest;
import io.kvcluster.proto.link.ImportRequest;
import io.kvcluster.proto.link.ImportResponse;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A replication endpoint whose imports complete when the test says so. */
public final class ScriptedEndpoint implements ReplicationEndpoint {
    public static final ClusterDescription WEST = ClusterDescription.newBuilder()
            .setCluster("west")
            .setLoading(true)
            .addTrustedCas("none")
            .build();

    public record Import(ImportRequest request, Consumer<ImportResponse> done) {}

    private final BlockingQueue<Import> imports = new LinkedBlockingQueue<>();
    private volatile boolean completing;

    @Override
    public ClusterDescription describe(HandshakeRequest request) {
        return WEST.toBuilder().clearTrustedCas().build(); // The gRPC layer adds them.
    }

    @Override
    public void importRecords(ImportRequest request, Consumer<ImportResponse> done) {
        if (completing) {
            done.accept(ImportResponse.getDefaultInstance());
        } else {
            imports.add(new Import(request, done));
        }
    }

    /** Makes further imports complete immediately. */
    public void completeImports() {
        completing = true;
    }

    /** Waits for the next import. */
    public Import next() throws InterruptedException {
        return Objects.requireNonNull(imports.poll(1, TimeUnit.MINUTES), "no import arrived");
    }
}
