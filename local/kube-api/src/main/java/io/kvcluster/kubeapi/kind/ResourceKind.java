package io.kvcluster.kubeapi.kind;

import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.schema.Schema;
import io.kvcluster.kubeapi.table.Column;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A kind served by the API.
 *
 * @param group API group, empty for the core group
 * @param custom whether a CRD defines the kind
 * @param hasStatus whether the kind has a status subresource
 * @param scale field paths of the scale subresource, or null if there is none
 * @param schemaSource supplies the schema, which is built lazily
 */
public record ResourceKind(
        String group,
        String version,
        String kind,
        String plural,
        String singular,
        List<String> shortNames,
        List<String> categories,
        boolean namespaced,
        boolean custom,
        boolean hasStatus,
        @Nullable ScalePaths scale,
        Behaviour behaviour,
        Supplier<Schema> schemaSource) {

    /** Field paths of the scale subresource, without the leading dot; the selector path may be empty. */
    public record ScalePaths(String spec, String status, String selector) {}

    /**
     * Properties of a kind that are not part of its schema.
     *
     * @param nameForm format of object names
     * @param countsGenerations whether spec changes increment {@code metadata.generation}
     * @param selectableFields fields allowed in field selectors, in addition to name and namespace
     * @param columns table columns that kubectl prints
     */
    public record Behaviour(
            NameFormat nameForm,
            boolean countsGenerations,
            Set<String> selectableFields,
            List<Column> columns,
            KindStrategy strategy) {
        public Behaviour {
            selectableFields = Set.copyOf(selectableFields);
            columns = List.copyOf(columns);
        }
    }

    public ResourceKind {
        shortNames = List.copyOf(shortNames);
        categories = List.copyOf(categories);
    }

    public Schema schema() {
        return schemaSource.get();
    }

    public String apiVersion() {
        return group.isEmpty() ? version : group + "/" + version;
    }

    /**
     * Returns the qualified resource name, such as {@code statefulsets.apps} or {@code pods}. It is part of the store
     * key.
     */
    public String resource() {
        return group.isEmpty() ? plural : plural + "." + group;
    }

    public ApiError.Subject subject(String name) {
        return new ApiError.Subject(group, plural, kind, name);
    }

    /** Hashes only the plural name, because kinds are used as map keys and the other components are large. */
    @Override
    public int hashCode() {
        return plural.hashCode();
    }
}
