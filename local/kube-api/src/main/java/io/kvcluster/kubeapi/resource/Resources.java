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
 * All that can be done with objects, for the HTTP server and for the controllers of this process alike. Every method may be
 * called by any thread; each is one step on the store's thread. Objects that come out are not to be changed; objects that
 * go in are not kept. Refusals are {@link ApiError}s. The names of namespaces are empty for kinds without one.
 */
public final class Resources {
    static final ResourceKind DEFINITIONS = BuiltInKinds.CUSTOM_RESOURCE_DEFINITION;
    private static final ResourceKind WEBHOOKS = BuiltInKinds.MUTATING_WEBHOOK_CONFIGURATION;

    private final ObjectStore store;
    private final Writes writes;
    private final Deletions deletions;
    private final Evictions evictions;
    private final ReviewedWrites reviewed;
    private volatile Catalog catalog;
    private volatile Webhooks webhooks;

    public Resources(ObjectStore store, Clock clock, RandomGenerator random) {
        this.store = store;
        this.catalog = store.call(Resources::readCatalog);
        this.webhooks = store.call(tx -> Webhooks.of(tx.list(WEBHOOKS.resource(), "")));
        NameGenerator names = new NameGenerator(random);
        this.writes = new Writes(clock, names);
        this.reviewed = new ReviewedWrites(store, writes, names);
        this.deletions = new Deletions(clock);
        this.evictions = new Evictions(clock, deletions);
    }

    private static Catalog readCatalog(Transaction tx) {
        return Catalog.of(BuiltInKinds.all(), tx.list(DEFINITIONS.resource(), ""));
    }

    public Catalog catalog() {
        return catalog;
    }

    /** @throws ApiError 404 when there is none */
    public ObjectNode get(ResourceKind kind, String namespace, String name) {
        return store.call(tx -> Writes.required(tx, kind, namespace, name));
    }

    public Optional<ObjectNode> find(ResourceKind kind, String namespace, String name) {
        return store.call(tx -> tx.get(Writes.key(kind, namespace, name)));
    }

    /** The objects of a namespace, or of all when it is empty. */
    public Listing list(ResourceKind kind, String namespace, Predicate<? super ObjectNode> filter) {
        Listing all = store.call(tx -> new Listing(tx.list(kind.resource(), namespace), tx.revision()));
        return new Listing(all.items().stream().filter(filter).toList(), all.revision());
    }

    public List<ObjectNode> list(ResourceKind kind, String namespace) {
        return list(kind, namespace, object -> true).items();
    }

    /** Every object there is at one moment, by kind. */
    public Map<ResourceKind, List<ObjectNode>> everything() {
        return store.call(tx -> {
            Map<ResourceKind, List<ObjectNode>> all = new LinkedHashMap<>();
            catalog.all().forEach(kind -> all.put(kind, tx.list(kind.resource(), "")));
            return all;
        });
    }

    /** Watches every kind, beginning with the next change. */
    public Watch watchEverything() {
        return store.watchEverything();
    }

    /** Watches all objects of a kind, beginning with those that are there. */
    public Watch watch(ResourceKind kind) {
        return store.watchFromNow(kind.resource());
    }

    /** @throws ApiError 410 when changes since that revision are no longer known */
    public Watch watchAfter(ResourceKind kind, long revision) {
        return store.watchAfter(kind.resource(), revision);
    }

    public Written create(ResourceKind kind, String namespace, ObjectNode body, WriteOptions options) {
        return admit(kind, "", options, tx -> writes.create(tx, kind, namespace, body.deepCopy(), options));
    }

    /** Replaces an object, or with a subresource its status or scale. */
    public Written update(
            ResourceKind kind,
            String namespace,
            String name,
            String subresource,
            ObjectNode body,
            WriteOptions options) {
        if (subresource.equals("scale")) {
            return write(kind, tx -> {
                ObjectNode old = Writes.required(tx, kind, namespace, name);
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
    public Written patch(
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

    /** Changes an object of this process's own accord: read, change, write in one step. */
    public Written edit(
            ResourceKind kind,
            String namespace,
            String name,
            String subresource,
            WriteOptions options,
            java.util.function.Consumer<ObjectNode> change) {
        return admit(kind, subresource, options, tx -> {
            ObjectNode next = Writes.required(tx, kind, namespace, name).deepCopy();
            change.accept(next);
            return writes.replace(tx, kind, namespace, name, subresource, next, options);
        });
    }

    /** The scale of an object as {@code autoscaling/v1}. */
    public ObjectNode scale(ResourceKind kind, String namespace, String name) {
        return Scaling.of(kind, get(kind, namespace, name));
    }

    /** The status of a resource quota: its bounds and the present numbers. */
    public ObjectNode quotaStatus(ObjectNode quota) {
        return store.call(tx -> Quotas.status(tx, quota));
    }

    public Written delete(ResourceKind kind, String namespace, String name, DeleteOptions options) {
        return write(kind, tx -> deletions.delete(tx, kind, namespace, name, options));
    }

    /** Deletes a pod if its disruption budget allows it. @param eviction as posted to the pod's subresource of that name */
    public Written evict(String namespace, String pod, ObjectNode eviction, WriteOptions options) {
        return write(BuiltInKinds.POD, tx -> evictions.evict(tx, namespace, pod, eviction, options));
    }

    /** Deletes every object that the filter accepts; returns those. */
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

    /** Calls the webhooks that the write concerns. They do not see writes of a scale. */
    private Written admit(
            ResourceKind kind, String subresource, WriteOptions options, Function<Transaction, Written> write) {
        Webhooks now = webhooks;
        return !options.reviewed() || subresource.equals("scale") || !now.concern(kind, subresource)
                ? write(kind, write)
                : reviewed.write(now, kind, subresource, options, write);
    }

    private Written write(ResourceKind kind, Function<Transaction, Written> write) {
        return store.call(tx -> {
            Written written = write.apply(tx);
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
