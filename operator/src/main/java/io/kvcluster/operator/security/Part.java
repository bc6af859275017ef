package io.kvcluster.operator.security;

import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.kvcluster.crd.KvCluster;
import io.kvcluster.operator.resources.ClusterKey;
import io.kvcluster.operator.resources.CommonEntries;
import io.kvcluster.operator.resources.Labels;
import io.kvcluster.operator.resources.Metadata;
import io.kvcluster.operator.resources.Names;
import io.kvcluster.operator.resources.Owner;
import io.kvcluster.security.Credentials;
import io.kvcluster.security.InvalidSecurityFileException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The name and the encoding of an object that the operator maintains. */
record Part<T>(
        ObjectStore.Kind kind,
        UnaryOperator<String> name,
        Parser<T> parser,
        Function<T, Map<String, String>> data,
        Function<T, Map<String, String>> annotations) {
    static final Part<Authorities> CA = new Part<>(
            ObjectStore.Kind.SECRET,
            Names::caSecret,
            item -> Authorities.parse(item.data()),
            Authorities::files,
            _ -> Map.of());
    static final Part<NodeSecret> NODE = new Part<>(
            ObjectStore.Kind.SECRET,
            Names::nodeSecret,
            NodeSecret::parse,
            secret -> secret.volume().files(),
            NodeSecret::annotations);
    static final Part<Credentials> ADMIN = credentials(ObjectStore.Kind.SECRET, Names::adminSecret);
    static final Part<Credentials> TRUST = credentials(ObjectStore.Kind.CONFIG_MAP, Names::trustConfigMap);

    private static final Part<TokenFiles> TOKEN = new Part<>(
            ObjectStore.Kind.SECRET,
            UnaryOperator.identity(),
            item -> new TokenFiles(item.data()),
            TokenFiles::files,
            _ -> Map.of());

    /** A name that the spec has chosen. Parts with the same one are equal. */
    private record Chosen(String text) implements UnaryOperator<String> {
        @Override
        public String apply(String cluster) {
            return text;
        }
    }

    /** Returns the part for a Secret that an access rule names. */
    static Part<TokenFiles> token(String secret) {
        return new Part<>(TOKEN.kind, new Chosen(secret), TOKEN.parser, TOKEN.data, TOKEN.annotations);
    }

    interface Parser<T> {
        T parse(ObjectStore.Item item) throws InvalidSecurityFileException;
    }

    private static Part<Credentials> credentials(ObjectStore.Kind kind, UnaryOperator<String> name) {
        return new Part<>(kind, name, item -> Credentials.parse(item.data()), Credentials::files, _ -> Map.of());
    }

    /** An owned object with invalid content counts as lost, and is overwritten. */
    Slot<T> read(ObjectStore store, KvCluster cluster) throws ObjectStore.Failure {
        ClusterKey key = ClusterKey.of(cluster);
        Optional<ObjectStore.Item> found = store.get(kind, key.namespace(), name.apply(key.name()));
        if (found.isEmpty()) {
            return Slot.missing();
        }
        ObjectStore.Item item = found.get();
        HasMetadata object = new GenericKubernetesResourceBuilder()
                .withMetadata(item.metadata())
                .build();
        if (Owner.isOurs(cluster, object)) {
            return new Slot<>(Optional.of(item.metadata()), parse(item), Optional.empty());
        }
        Slot.Obstacle otherOwner = new Slot.Obstacle(
                Owner.isOrphaned(cluster, object)
                        ? item
                                + " was left behind by an earlier KvCluster of this name; adopt it with kubectl annotate "
                                + EnumText.of(kind).toLowerCase(Locale.ROOT) + " "
                                + item.metadata().getName() + " -n " + key.namespace() + " " + Labels.ADOPT + "="
                                + key.name()
                        : item + " already exists and belongs to "
                                + Owner.nameOf(object).orElse("another owner")
                                + "; rename or delete it, or give the KvCluster a different name",
                true);
        return new Slot<>(
                Optional.empty(), name instanceof Chosen ? parse(item) : Optional.empty(), Optional.of(otherOwner));
    }

    /** Creates the object, or updates the version that was read. Neither can overwrite an object of another owner. */
    Slot<T> write(ObjectStore store, KvCluster cluster, Optional<CommonEntries> common, Slot<T> before, T content)
            throws ObjectStore.Failure {
        ObjectMeta owned =
                Metadata.owned(cluster, name.apply(cluster.getMetadata().getName()));
        ObjectMeta metadata = new ObjectMetaBuilder(before.metadata().orElse(owned))
                .addToLabels(owned.getLabels())
                .addToAnnotations(annotations.apply(content))
                .removeMatchingFromOwnerReferences(owner ->
                        Objects.equals(owner.getUid(), cluster.getMetadata().getUid()))
                .addAllToOwnerReferences(owned.getOwnerReferences())
                .build();
        ObjectMeta written = store.put(new ObjectStore.Item(
                kind, common.map(entries -> entries.update(metadata)).orElse(metadata), data.apply(content)));
        return new Slot<>(Optional.of(written), Optional.of(content), Optional.empty());
    }

    private Optional<T> parse(ObjectStore.Item item) {
        try {
            return Optional.of(parser.parse(item));
        } catch (InvalidSecurityFileException _) {
            return Optional.empty();
        }
    }
}
