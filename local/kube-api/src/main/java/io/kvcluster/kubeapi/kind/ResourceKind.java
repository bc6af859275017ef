package io.kvcluster.kubeapi.kind;

import io.kvcluster.kubeapi.error.ApiError;
import io.kvcluster.kubeapi.schema.Schema;
import io.kvcluster.kubeapi.table.Column;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One kind as the API serves it.
 *
 * @param group API group, empty for the core group
 * @param custom whether a CustomResourceDefinition made it
 * @param hasStatus whether it has a status subresource
 * @param scale where its scale subresource finds its numbers, or null when it has none
 * @param schemaSource its schema, made when it is first needed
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
     * Everything about a kind that its schema does not say.
     *
     * @param nameForm names that its objects may have
     * @param countsGenerations whether {@code metadata.generation} counts the changes of its spec
     * @param selectableFields fields that a field selector may name besides name and namespace
     * @param columns its columns in a table, as kubectl prints them
     */
    public record Behaviour(
            NameForm nameForm,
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

    /** {@code statefulsets.apps}, {@code pods}: the name of the collection and of its place in the store. */
    public String resource() {
        return group.isEmpty() ? plural : plural + "." + group;
    }

    public ApiError.About about(String name) {
        return new ApiError.About(group, plural, kind, name);
    }

    /** Kinds are keys of maps, and the rest of them is large. */
    @Override
    public int hashCode() {
        return plural.hashCode();
    }
}
