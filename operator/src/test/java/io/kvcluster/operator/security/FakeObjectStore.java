package io.kvcluster.operator.security;

import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.crd.Security;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.proto.kv.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/** Secrets and ConfigMaps in memory, with resource versions and scripted failures. */
final class FakeObjectStore implements ObjectStore {
    /** Ends the operator's process directly after a write. */
    static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    final Map<String, Item> items = new TreeMap<>();
    final List<String> calls = new ArrayList<>();

    /** The HTTP status with which a call, such as "get demo-ca", fails; 0 for success. */
    ToIntFunction<String> failures = _ -> 0;

    Runnable afterWrite = () -> {};
    private final KvCluster cluster;
    private int version;

    FakeObjectStore(KvCluster cluster) {
        this.cluster = cluster;
    }

    /** Adds an object that the cluster does not own. */
    void add(Kind kind, String name, Map<String, String> data) {
        items.put(
                name,
                new Item(
                        kind,
                        new ObjectMetaBuilder()
                                .withName(name)
                                .withResourceVersion(String.valueOf(++version))
                                .build(),
                        data));
    }

    Map<String, String> data(String name) {
        return Objects.requireNonNull(items.get(name), name).data();
    }

    @Override
    public Optional<Item> get(Kind kind, String namespace, String name) throws Failure {
        call("get " + name);
        return Optional.ofNullable(items.get(name)).filter(item -> item.kind() == kind);
    }

    @Override
    public ObjectMeta put(Item item) throws Failure {
        String name = item.metadata().getName();
        call((item.metadata().getResourceVersion() == null ? "create " : "update ") + name);
        Item old = items.get(name);
        if (!Objects.equals(
                old == null ? null : old.metadata().getResourceVersion(),
                item.metadata().getResourceVersion())) {
            throw new Failure(409, "conflict");
        }
        ObjectMeta written = new ObjectMetaBuilder(item.metadata())
                .withResourceVersion(String.valueOf(++version))
                .build();
        items.put(name, new Item(item.kind(), written, item.data()));
        afterWrite.run();
        return written;
    }

    @Override
    public void removeRenewalRequest(ClusterKey key, String value) throws Failure {
        call("patch " + key.name());
        cluster.getMetadata().getAnnotations().remove(Security.RENEW_ANNOTATION, value);
        touchCluster();
        afterWrite.run();
    }

    @Override
    public void annotatePod(String namespace, String pod, String annotation, String value) throws Failure {
        call("patch " + pod);
    }

    void touchCluster() {
        cluster.getMetadata().setResourceVersion(String.valueOf(++version));
    }

    private void call(String call) throws Failure {
        calls.add(call);
        int code = failures.applyAsInt(call);
        if (code != 0) {
            throw new Failure(code, "cannot " + call + ": " + code);
        }
    }
}
