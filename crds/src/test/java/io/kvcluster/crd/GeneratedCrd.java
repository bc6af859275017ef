package io.kvcluster.crd;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.crdv2.generator.CRDGenerator;
import io.fabric8.crdv2.generator.CRDPostProcessor;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinitionVersion;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Generates a CRD from the records and adds the settings that annotations cannot express. */
final class GeneratedCrd {

    private static final String REVISION = "kvcluster.io/revision: ";

    /** The Condition class belongs to the Kubernetes client and carries no descriptions. */
    private static final Map<String, String> CONDITION_FIELDS = Map.of(
            "type", "Type of the condition.",
            "status", "True, False or Unknown.",
            "reason", "Machine-readable cause of the status, in CamelCase.",
            "message", "Human-readable details.",
            "lastTransitionTime", "Time when the status last changed, in RFC 3339 format.",
            "observedGeneration", "The metadata.generation that this condition describes.");

    private GeneratedCrd() {}

    /** Returns the revision annotation of a committed CRD, or 0 if it has none. */
    static int revision(String committed) {
        Matcher found = Pattern.compile(REVISION + "\"([0-9]+)\"").matcher(committed);
        return found.find() ? Integer.parseInt(found.group(1)) : 0;
    }

    /**
     * @param revision increases with each change, so that an operator can detect an older CRD; see {@code make crds}
     */
    static String yaml(Class<? extends HasMetadata> type, Path scratch, int revision) throws IOException {
        new CRDGenerator()
                .forCRDVersions("v1")
                .withParallelGenerationEnabled(false)
                .withMinQuotes(true)
                .customResourceClasses(type)
                .withPostProcessor(new Finish(type))
                .inOutputDir(scratch.toFile())
                .detailedGenerate();
        return Files.readString(scratch.resolve(HasMetadata.getFullResourceName(type) + "-v1.yml"))
                .replaceFirst("# Generated.*", "# Generated from " + type.getName() + " by make crds. Do not edit.")
                // Helm and kubectl read YAML 1.1, in which an unquoted Off is a boolean.
                .replace("- Off\n", "- \"Off\"\n")
                .replaceFirst(
                        "\nmetadata:\n", "\nmetadata:\n  annotations:\n    " + REVISION + "\"" + revision + "\"\n");
    }

    private record Finish(Class<? extends HasMetadata> type) implements CRDPostProcessor {
        @Override
        public HasMetadata process(HasMetadata resource, String crdVersion) {
            return finish(type, resource);
        }
    }

    private static HasMetadata finish(Class<? extends HasMetadata> type, HasMetadata resource) {
        CustomResourceDefinitionVersion version =
                ((CustomResourceDefinition) resource).getSpec().getVersions().getFirst();
        JSONSchemaProps root = version.getSchema().getOpenAPIV3Schema();
        List<String> columns = Stream.of(type.getAnnotationsByType(AdditionalPrinterColumn.class))
                .map(AdditionalPrinterColumn::name)
                .toList();
        version.getAdditionalPrinterColumns().sort(Comparator.comparing(column -> columns.indexOf(column.getName())));
        // The API server does not store a priority of 0, so server-side apply would always see it as a change and
        // report a conflict.
        version.getAdditionalPrinterColumns().stream()
                .filter(column -> Integer.valueOf(0).equals(column.getPriority()))
                .forEach(column -> column.setPriority(null));
        root.setRequired(List.of("spec"));
        finishStatus(root.getProperties().get("status"));
        if (type == KvBackup.class) {
            describeBackup(root);
        } else {
            finishCluster(root);
        }
        FormatRules.add(
                "spec",
                type == KvBackup.class ? KvBackupSpec.class : KvClusterSpec.class,
                root.getProperties().get("spec"));
        deduplicateRules(root);
        return resource;
    }

    private static void finishStatus(JSONSchemaProps status) {
        // Flux treats an object without a status as ready. A default on the field itself would also apply to the
        // finished backups of an older operator, which never writes the field.
        status.setDefault(JsonNodeFactory.instance.objectNode().put("observedGeneration", -1));
        JSONSchemaProps conditions = status.getProperties().get("conditions");
        conditions.setXKubernetesListType("map");
        conditions.setXKubernetesListMapKeys(List.of("type"));
        conditions.getItems().getSchema().setRequired(List.of("type"));
        CONDITION_FIELDS.forEach((field, description) ->
                conditions.getItems().getSchema().getProperties().get(field).setDescription(description));
    }

    private static void describeBackup(JSONSchemaProps root) {
        root.setDescription(
                "A named recovery point of a KvCluster that is verified and protected from retention. Deleting a KvBackup deletes nothing in the archive.");
        root.getProperties().get("spec").setDescription("The cluster to back up, and how long to keep the backup.");
        root.getProperties()
                .get("status")
                .setDescription(
                        "The progress and the result of the backup, written by the operator. Times are in RFC 3339 format.");
    }

    private static void finishCluster(JSONSchemaProps root) {
        root.setDescription(
                "A replicated key-value store: its storage pods, their volumes, and the ring that assigns keys to them.");
        root.getProperties().get("spec").setDescription("The desired state of the cluster.");
        root.getProperties()
                .get("status")
                .setDescription(
                        "The observed state of the cluster, written by the operator. Times are in RFC 3339 format.");
        // A free-form object: the generator's additionalProperties would refuse strings.
        root.getProperties().get("spec").getProperties().get("podTemplate").setAdditionalProperties(null);
        Map<String, JSONSchemaProps> spec = root.getProperties().get("spec").getProperties();
        JSONSchemaProps source =
                spec.get("networkPolicy").getProperties().get("from").getItems().getSchema();
        source.setAdditionalProperties(null);
        source.setXKubernetesPreserveUnknownFields(true);
        for (JSONSchemaProps quantity : List.of(
                spec.get("storage").getProperties().get("size"),
                spec.get("backup").getProperties().get("bytesPerSecond"),
                spec.get("link").getProperties().get("bytesPerSecond"))) {
            quantity.setType(null);
            quantity.setXKubernetesIntOrString(true);
        }
        spec.get("link")
                .getProperties()
                .get("multiWriterPrefixes")
                .getItems()
                .getSchema()
                .setMaxLength((long) Link.MAX_PREFIX_BYTES);
        // CEL rules check these strings. The cost estimate of a rule needs their maximum length.
        Map<String, JSONSchemaProps> rule = spec.get("security")
                .getProperties()
                .get("access")
                .getItems()
                .getSchema()
                .getProperties();
        rule.get("prefixes").getItems().getSchema().setMaxLength((long) Access.MAX_PREFIX_BYTES);
        rule.get("tokenSha256").getItems().getSchema().setMaxLength(128L);
        rule.get("allow").getItems().getSchema().setMaxLength(16L);
    }

    /**
     * Removes duplicate rules. The generator finds a record component's annotation on both the field and the accessor.
     */
    private static void deduplicateRules(JSONSchemaProps schema) {
        if (schema.getXKubernetesValidations() != null) {
            schema.setXKubernetesValidations(
                    schema.getXKubernetesValidations().stream().distinct().toList());
        }
        schema.getProperties().values().forEach(GeneratedCrd::deduplicateRules);
        if (schema.getItems() != null) {
            deduplicateRules(schema.getItems().getSchema());
        }
    }
}
