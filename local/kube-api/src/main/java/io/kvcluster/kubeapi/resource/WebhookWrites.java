package io.kvcluster.kubeapi.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.store.ObjectKey;
import io.kvcluster.kubeapi.store.ObjectStore;
import io.kvcluster.kubeapi.store.Transaction;
import io.kvcluster.kubeapi.webhook.AdmissionRequest;
import io.kvcluster.kubeapi.webhook.Webhooks;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Performs writes that need admission webhooks without blocking the store thread. A first transaction prepares the
 * object but stores nothing. The webhooks are then called, and a second transaction stores the result. If the object
 * changed in between, the whole sequence is retried.
 */
final class WebhookWrites {
    private static final int MAX_ATTEMPTS = 5;

    private final ObjectStore store;
    private final Writes writes;
    private final NameGenerator names;

    WebhookWrites(ObjectStore store, Writes writes, NameGenerator names) {
        this.store = store;
        this.writes = writes;
        this.names = names;
    }

    private record Draft(AdmissionRequest proposal, List<String> warnings) {}

    WriteResult write(
            Webhooks webhooks,
            ResourceKind kind,
            String subresource,
            WriteOptions options,
            Function<Transaction, WriteResult> write) {
        for (int attempt = 1; ; attempt++) {
            Draft draft = store.call(tx -> draft(tx, kind, subresource, options, write));
            List<String> warnings = new ArrayList<>(draft.warnings());
            ObjectNode changed = webhooks.review(draft.proposal(), names::uid, warnings::add);
            Optional<WriteResult> written = store.call(tx -> store(tx, draft.proposal(), changed, options, warnings));
            if (written.isPresent()) {
                return written.get();
            }
            if (attempt == MAX_ATTEMPTS) {
                throw ApiError.stale(kind.subject(Json.text(changed, "metadata", "name")));
            }
        }
    }

    private static Draft draft(
            Transaction tx,
            ResourceKind kind,
            String subresource,
            WriteOptions options,
            Function<Transaction, WriteResult> write) {
        WriteResult written = write.apply(new DryRunTransaction(tx));
        ObjectNode object = written.object();
        JsonNode namespace = kind.namespaced()
                ? tx.get(Writes.key(BuiltInKinds.NAMESPACE, "", Json.text(object, "metadata", "namespace")))
                        .<JsonNode>map(found -> found)
                        .orElse(MissingNode.getInstance())
                : MissingNode.getInstance();
        ObjectNode old = written.created() ? null : tx.get(key(kind, object)).orElse(null);
        return new Draft(
                new AdmissionRequest(kind, subresource, namespace, object, old, options.dryRun()), written.warnings());
    }

    private static ObjectKey key(ResourceKind kind, ObjectNode object) {
        return Writes.key(kind, Json.text(object, "metadata", "namespace"), Json.text(object, "metadata", "name"));
    }

    /** Stores the result, or returns empty if the stored object changed while the webhooks were running. */
    private Optional<WriteResult> store(
            Transaction tx,
            AdmissionRequest proposal,
            ObjectNode changed,
            WriteOptions options,
            List<String> warnings) {
        ObjectNode old = tx.get(key(proposal.kind(), proposal.object())).orElse(null);
        if (!java.util.Objects.equals(old, proposal.old())) {
            return Optional.empty();
        }
        return Optional.of(writes.storeMutated(tx, proposal, changed, options, warnings));
    }

    /** A transaction that reads from the store and discards writes. */
    private record DryRunTransaction(Transaction tx) implements Transaction {
        @Override
        public Optional<ObjectNode> get(ObjectKey key) {
            return tx.get(key);
        }

        @Override
        public List<ObjectNode> list(String resource, String namespace) {
            return tx.list(resource, namespace);
        }

        @Override
        public long revision() {
            return tx.revision();
        }

        @Override
        public ObjectNode put(ObjectKey key, ObjectNode object) {
            return object;
        }

        @Override
        public void delete(ObjectKey key) {}
    }
}
