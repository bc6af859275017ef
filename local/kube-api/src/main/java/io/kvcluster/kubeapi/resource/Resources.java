package io.kvcluster.kubeapi.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.kubeapi.builtin.BuiltInKinds;
import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.json.Json;
import io.kvcluster.kubeapi.kind.Catalog;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.store.ObjectStore;
import io.kvcluster.kubeapi.store.Transaction;
import io.kvcluster.kubeapi.store.Watch;
import io.kvcluster.kubeapi.webhook.Webhooks;
import java.time.Clock;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * All operations on API objects, shared by the HTTP server and the in-process controllers.
 *
 * <p>Thread-safe: operations run as transactions on the store thread. Returned objects must not be modified, and
 * arguments are not retained. Failures are thrown as {@link ApiError}. Pass an empty namespace for cluster-scoped
 * kinds.
 */
public final class Resources {
    static final ResourceKind DEFINITIONS = BuiltInKinds.CUSTOM_RESOURCE_DEFINITION;
    private static final ResourceKind WEBHOOKS = BuiltInKinds.MUTATING_WEBHOOK_CONFIGURATION;

    private final ObjectStore store;
    private final Writes writes;
    private final Deletions deletions;
    private final Evictions evictions;
    private final WebhookWrites webhookWrites;
    private volatile Catalog catalog;
    private volatile Webhooks webhooks;

    public Resources(ObjectStore store, Clock clock, RandomGenerator random) {
        this.store = store;
        this.catalog = store.call(Resources::readCatalog);
        this.webhooks = store.call(tx -> Webhooks.of(tx.list(WEBHOOKS.resource(), "")));
        NameGenerator names = new NameGenerator(random);
        this.writes = new Writes(clock, names);
        this.webhookWrites = new WebhookWrites(store, writes, names);
        this.deletions = new Deletions(clock);
        this.evictions = new Evictions(clock, deletions);
    }

    private static Catalog readCatalog(Transaction tx) {
        return Catalog.of(BuiltInKinds.all(), tx.list(DEFINITIONS.resource(), ""));
    }

    public Catalog catalog() {
        return catalog;
    }

    /** @throws ApiError 404 if the object does not exist */
    public ObjectNode get(ResourceKind kind, String namespace, String name) {
        return store.call(tx -> Writes.getOrThrow(tx, kind, namespace, name));
    }

    public Optional<ObjectNode> find(ResourceKind kind, String namespace, String name) {
        return store.call(tx -> tx.get(Writes.key(kind, namespace, name)));
    }

    /** Lists the objects in a namespace, or in all namespaces if {@code namespace} is empty. */
    public Listing list(ResourceKind kind, String namespace, Predicate<? super ObjectNode> filter) {
        Listing all = store.call(tx -> new Listing(tx.list(kind.resource(), namespace), tx.revision()));
        return new Listing(all.items().stream().filter(filter).toList(), all.revision());
    }

    public List<ObjectNode> list(ResourceKind kind, String namespace) {
        return list(kind, namespace, object -> true).items();
    }

    /** Returns a consistent snapshot of all objects, by kind. */
    public Map<ResourceKind, List<ObjectNode>> listAll() {
        return store.call(tx -> {
            Map<ResourceKind, List<ObjectNode>> all = new LinkedHashMap<>();
            catalog.all().forEach(kind -> all.put(kind, tx.list(kind.resource(), "")));
            return all;
        });
    }

    /** Watches all kinds, starting with the next change. */
    public Watch watchAll() {
        return store.watchAll();
    }

    /** Watches one kind, starting with the existing objects. */
    public Watch watch(ResourceKind kind) {
        return store.watchFromNow(kind.resource());
    }

    /** @throws ApiError 410 if the revision is older than the retained history */
    public Watch watchAfter(ResourceKind kind, long revision) {
        return store.watchAfter(kind.resource(), revision);
    }

    public WriteResult create(ResourceKind kind, String namespace, ObjectNode body, WriteOptions options) {
        return admit(kind, "", options, tx -> writes.create(tx, kind, namespace, body.deepCopy(), options));
    }

    /** Replaces an object, or its status or scale subresource. */
    public WriteResult update(
            ResourceKind kind,
            String namespace,
            String name,
            String subresource,
            ObjectNode body,
            WriteOptions options) {
        if (subresource.equals("scale")) {
            return write(kind, tx -> {
                ObjectNode old = Writes.getOrThrow(tx, kind, namespace, name);
                Scaling.checkVersion(kind, old, body);
                return writes.scale(tx, kind, old, body, options);
            });
        }
        return admit(
                kind,
                subresource,
                options,
                tx -> writes.replace(tx, kind, namespace, name, subresource, body.deepCopy(), options));
    }

    /** Patches an object, its status or its scale; server-side apply creates a missing object. */
    public WriteResult patch(
            ResourceKind kind,
            String namespace,
            String name,
            String subresource,
            PatchType type,
            JsonNode patch,
            WriteOptions options) {
        return admit(
                kind,
                subresource,
                options,
                tx -> writes.patch(tx, kind, namespace, name, subresource, type, patch, options));
    }

    /** Atomically reads, modifies and writes an object. For in-process callers. */
    public WriteResult edit(
            ResourceKind kind,
            String namespace,
            String name,
            String subresource,
            WriteOptions options,
            java.util.function.Consumer<ObjectNode> change) {
        return admit(kind, subresource, options, tx -> {
            ObjectNode next = Writes.getOrThrow(tx, kind, namespace, name).deepCopy();
            change.accept(next);
            return writes.replace(tx, kind, namespace, name, subresource, next, options);
        });
    }

    /** Returns the object's scale subresource as an {@code autoscaling/v1} Scale. */
    public ObjectNode scale(ResourceKind kind, String namespace, String name) {
        return Scaling.of(kind, get(kind, namespace, name));
    }

    /** Computes the status of a ResourceQuota: its limits and current usage. */
    public ObjectNode quotaStatus(ObjectNode quota) {
        return store.call(tx -> Quotas.status(tx, quota));
    }

    public WriteResult delete(ResourceKind kind, String namespace, String name, DeleteOptions options) {
        return write(kind, tx -> deletions.delete(tx, kind, namespace, name, options));
    }

    /**
     * Deletes a pod if its disruption budget allows it.
     *
     * @param eviction the Eviction object from the request body
     */
    public WriteResult evict(String namespace, String pod, ObjectNode eviction, WriteOptions options) {
        return write(BuiltInKinds.POD, tx -> evictions.evict(tx, namespace, pod, eviction, options));
    }

    /** Deletes and returns all objects that match the filter. */
    public List<ObjectNode> deleteAll(
            ResourceKind kind, String namespace, Predicate<? super ObjectNode> filter, DeleteOptions options) {
        List<ObjectNode> gone = new ArrayList<>();
        for (ObjectNode object : list(kind, namespace, filter).items()) {
            JsonNode metadata = object.path("metadata");
            gone.add(delete(kind, Json.text(metadata, "namespace"), Json.text(metadata, "name"), options)
                    .object());
        }
        return gone;
    }

    /** Performs the write, calling any matching webhooks. Writes to the scale subresource bypass webhooks. */
    private WriteResult admit(
            ResourceKind kind, String subresource, WriteOptions options, Function<Transaction, WriteResult> write) {
        Webhooks currentWebhooks = webhooks;
        return !options.callWebhooks() || subresource.equals("scale") || !currentWebhooks.hasRuleFor(kind, subresource)
                ? write(kind, write)
                : webhookWrites.write(currentWebhooks, kind, subresource, options, write);
    }

    private WriteResult write(ResourceKind kind, Function<Transaction, WriteResult> write) {
        return store.call(tx -> {
            WriteResult written = write.apply(tx);
            if (kind.resource().equals(WEBHOOKS.resource())) {
                webhooks = Webhooks.of(tx.list(WEBHOOKS.resource(), ""));
            }
            if (kind.resource().equals(DEFINITIONS.resource())) {
                catalog = readCatalog(tx);
            }
            return written;
        });
    }
}
