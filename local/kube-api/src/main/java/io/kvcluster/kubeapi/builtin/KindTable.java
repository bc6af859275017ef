package io.kvcluster.kubeapi.builtin;

import io.kvcluster.kubeapi.kind.KindStrategy;
import io.kvcluster.kubeapi.kind.NameForm;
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

/** Collects the built-in kinds, each from what its entry says; everything that an entry leaves out has the usual value. */
final class KindTable {
    private final List<ResourceKind> kinds = new ArrayList<>();
    private final ModelTraits traits = new ModelTraits();
    private final ModelSchemas schemas = new ModelSchemas(traits);

    /** The kinds so far, in the order of their entries. */
    List<ResourceKind> kinds() {
        return List.copyOf(kinds);
    }

    /** @param model the class whose fields are the kind's schema, and whose name is its name */
    Entry namespaced(String group, String version, Class<?> model, String plural) {
        return new Entry(group, version, model, plural, true);
    }

    /** A kind whose objects are in no namespace. */
    Entry cluster(String group, String version, Class<?> model, String plural) {
        return new Entry(group, version, model, plural, false);
    }

    /** One kind while it is described. */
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
        private NameForm nameForm = NameForm.SUBDOMAIN;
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

        /** A name for several kinds at once, such as the {@code all} of {@code kubectl get all}. */
        Entry category(String name) {
            categories = List.of(name);
            return this;
        }

        /** It has a status, which is written through a subresource. */
        Entry status() {
            hasStatus = true;
            return this;
        }

        Entry scale(String replicas, String statusReplicas) {
            scale = new ResourceKind.ScalePaths(replicas, statusReplicas, "");
            return this;
        }

        /** {@code metadata.generation} counts changes of the spec. */
        Entry generation() {
            countsGenerations = true;
            return this;
        }

        Entry names(NameForm form) {
            nameForm = form;
            return this;
        }

        /** Fields that a field selector may name besides name and namespace. */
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

        Entry strategy(KindStrategy beyondTheSchema) {
            strategy = beyondTheSchema;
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

        /** Ends the entry. */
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
                    new Once(() -> schemas.of(model)));
            kinds.add(made);
            return made;
        }
    }

    /** Makes the schema when it is first asked for: a model is large and most runs touch few kinds. */
    private static final class Once implements Supplier<Schema> {
        private final Supplier<Schema> source;
        private volatile @Nullable Schema made;

        Once(Supplier<Schema> source) {
            this.source = source;
        }

        @Override
        public Schema get() {
            Schema schema = made;
            if (schema == null) {
                schema = source.get();
                made = schema;
            }
            return schema;
        }
    }
}
