package io.kvcluster.kubeapi.builtin;

import io.kvcluster.kubeapi.kind.KindStrategy;
import io.kvcluster.kubeapi.kind.NameFormat;
import io.kvcluster.kubeapi.kind.ResourceKind;
import io.kvcluster.kubeapi.schema.ModelSchemas;
import io.kvcluster.kubeapi.schema.ModelTraits;
import io.kvcluster.kubeapi.schema.Schema;
import io.kvcluster.kubeapi.table.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Registry and builder for the built-in kinds. Properties that an entry omits have default values. */
final class KindTable {
    private final List<ResourceKind> kinds = new ArrayList<>();
    private final ModelTraits traits = new ModelTraits();
    private final ModelSchemas schemas = new ModelSchemas(traits);

    /** Returns the registered kinds in registration order. */
    List<ResourceKind> kinds() {
        return List.copyOf(kinds);
    }

    /**
     * Starts an entry for a namespaced kind.
     *
     * @param model model class; its fields define the schema and its simple name is the kind
     */
    Entry namespaced(String group, String version, Class<?> model, String plural) {
        return new Entry(group, version, model, plural, true);
    }

    /** Starts an entry for a cluster-scoped kind. */
    Entry cluster(String group, String version, Class<?> model, String plural) {
        return new Entry(group, version, model, plural, false);
    }

    /** Builder for one kind. */
    final class Entry {
        private final String group;
        private final String version;
        private final Class<?> model;
        private final String plural;
        private final boolean namespaced;
        private List<String> shortNames = List.of();
        private List<String> categories = List.of();
        private boolean hasStatus;
        private ResourceKind.@Nullable ScalePaths scale;
        private NameFormat nameForm = NameFormat.SUBDOMAIN;
        private boolean countsGenerations;
        private Set<String> selectableFields = Set.of();
        private List<Column> columns = List.of(Column.NAME, Column.AGE);
        private KindStrategy strategy = KindStrategy.NONE;

        private Entry(String group, String version, Class<?> model, String plural, boolean namespaced) {
            this.group = group;
            this.version = version;
            this.model = model;
            this.plural = plural;
            this.namespaced = namespaced;
        }

        Entry shortNames(String... names) {
            shortNames = List.of(names);
            return this;
        }

        /** Sets the category, such as {@code all} in {@code kubectl get all}. */
        Entry category(String name) {
            categories = List.of(name);
            return this;
        }

        /** Enables the status subresource. */
        Entry status() {
            hasStatus = true;
            return this;
        }

        Entry scale(String replicas, String statusReplicas) {
            scale = new ResourceKind.ScalePaths(replicas, statusReplicas, "");
            return this;
        }

        /** Makes spec changes increment {@code metadata.generation}. */
        Entry generation() {
            countsGenerations = true;
            return this;
        }

        Entry names(NameFormat form) {
            nameForm = form;
            return this;
        }

        /** Sets the fields allowed in field selectors, in addition to name and namespace. */
        Entry selectable(String... fields) {
            selectableFields = Set.of(fields);
            return this;
        }

        Entry columns(Column... inOrder) {
            return columns(List.of(inOrder));
        }

        Entry columns(List<Column> inOrder) {
            columns = inOrder;
            return this;
        }

        Entry strategy(KindStrategy kindStrategy) {
            strategy = kindStrategy;
            return this;
        }

        /** @see ModelTraits#list */
        Entry list(String field, String... keys) {
            traits.list(field, keys);
            return this;
        }

        /** @see ModelTraits#atomicField */
        Entry atomic(String field) {
            traits.atomicField(field);
            return this;
        }

        /** @see ModelTraits#defaultValue */
        Entry defaultValue(String field, String json) {
            traits.defaultValue(field, json);
            return this;
        }

        /** Builds and registers the kind. */
        ResourceKind add() {
            String kind = model.getSimpleName();
            ResourceKind made = new ResourceKind(
                    group,
                    version,
                    kind,
                    plural,
                    kind.toLowerCase(Locale.ROOT),
                    shortNames,
                    categories,
                    namespaced,
                    false,
                    hasStatus,
                    scale,
                    new ResourceKind.Behaviour(nameForm, countsGenerations, selectableFields, columns, strategy),
                    new LazySchema(() -> schemas.of(model)));
            kinds.add(made);
            return made;
        }
    }

    /** Builds the schema on first use, because models are large and most runs use few kinds. */
    private static final class LazySchema implements Supplier<Schema> {
        private final Supplier<Schema> source;
        private volatile @Nullable Schema cached;

        LazySchema(Supplier<Schema> source) {
            this.source = source;
        }

        @Override
        public Schema get() {
            Schema schema = cached;
            if (schema == null) {
                schema = source.get();
                cached = schema;
            }
            return schema;
        }
    }
}
