package io.kvcluster.client.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.kubernetes.KubernetesApi;
import io.kvcluster.client.cli.kubernetes.KubernetesOptions;
import io.kvcluster.client.cli.kubernetes.LocalApi;
import io.kvcluster.client.cli.kubernetes.Names;
import io.kvcluster.client.cli.kubernetes.ObjectKind;
import io.kvcluster.client.cli.kubernetes.WaitOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv restore}. It only creates objects, so it cannot change an existing cluster. */
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        description = {
            "Restore a backup into a new cluster.",
            "The command creates a KvCluster with spec.bootstrap.restore, waits until it is ready, and prints the time up to which its data is complete. It never changes an existing cluster. On Kubernetes, the command runs kubectl.",
            "The new cluster has the spec in --file. Without --file, it has the source's spec except bootstrap, readOnly, paused, stopped and faultInjection, or the default spec if the source no longer exists. The archive is that of the source or of the manifest, unless --directory, --volume or --s3-bucket is set.",
            "A cluster under another name or in another namespace is a copy. It gets neither the source's access rules, client CA and server certificate, nor its link, backup and service settings. It requires authentication if the source does.",
            "The restore continues if this command is interrupted. The exit code is 1 if the restore is refused, fails, or does not complete within --limit."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class RestoreCommand implements Callable<Integer> {
    /** Fields that describe the source's history or temporary state. */
    private static final List<String> NOT_INHERITED =
            List.of("bootstrap", "paused", "stopped", "faultInjection", "readOnly");

    private static final List<String> LOCATIONS = List.of("s3", "volume");

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "Name of the new KvCluster. Default: the name in --file, or the source's name if that cluster no longer exists.")
    private @Nullable String name;

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description =
                    "Manifest of the cluster. The archive is its spec.bootstrap.restore, or else its spec.backup. Its Namespace, Secrets, ConfigMaps, PersistentVolumes and PVCs are created unless they exist. Other objects are skipped and listed. CLUSTER selects one of several KvClusters.")
    private @Nullable Path file;

    @Option(
            names = "--dry-run",
            description = "Print the manifest, including any Secrets of --file, and create nothing.")
    private boolean dryRun;

    @Mixin
    private RestoreSource source;

    @Mixin
    private ArchiveOptions archive;

    @Mixin
    private InheritanceOptions inheritance;

    @Mixin
    private LayoutOptions layout;

    @Mixin
    private WaitOptions waiting;

    @Mixin
    private KubernetesOptions kubernetes;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Names.checkCluster("--name", name);
        source.validate();
        archive.validate();
        Manifest manifest = file == null ? null : Manifest.read(file, source.givenName());
        List<ObjectNode> dependencies = new ArrayList<>();
        if (manifest != null) {
            manifest.namespaces().forEach(kubernetes::requireNamespace);
            dependencies.addAll(manifest.dependencies());
            if (!manifest.skipped().isEmpty()) {
                output.err()
                        .println("Skipped these objects of " + file + "; create them separately: "
                                + String.join(", ", manifest.skipped()));
            }
        }
        KubernetesApi api = kubernetes.open();
        ObjectNode cluster = newCluster(api, manifest, dependencies);
        if (dryRun) {
            print(cluster, dependencies);
            return ExitCode.OK;
        }
        for (ObjectNode object : dependencies) {
            createIfMissing(api, object);
        }
        JsonNode created = api.create(ObjectKind.CLUSTER, cluster);
        output.hint("Created KvCluster " + ObjectKind.nameOf(created) + " from "
                + describe(cluster.at("/spec/bootstrap/restore")) + ".");
        JsonNode last = waiting.follow(
                api,
                created,
                each -> new RestoreProgress(each).isComplete() || new RestoreProgress(each).hasFailed(),
                each -> new RestoreProgress(each).line(),
                output.err());
        return report(new RestoreProgress(last), api instanceof LocalApi);
    }

    private void createIfMissing(KubernetesApi api, ObjectNode object) throws IOException, InterruptedException {
        ObjectKind kind = ObjectKind.of(object).orElseThrow();
        try {
            if (api.get(kind, ObjectKind.nameOf(object)).isEmpty()) {
                api.create(kind, object);
            }
        } catch (IOException e) {
            if (kind != ObjectKind.NAMESPACE) {
                throw e;
            }
            // A user may have rights only inside the namespace. If it is missing, the next request fails.
            output.err().println("Skipped Namespace/" + ObjectKind.nameOf(object) + ": " + e.getMessage());
        }
    }

    private ObjectNode newCluster(KubernetesApi api, @Nullable Manifest manifest, List<ObjectNode> dependencies)
            throws IOException, InterruptedException {
        String sourceName = source.name(api, manifest);
        JsonNode live = api.get(ObjectKind.CLUSTER, sourceName).orElse(MissingNode.getInstance());
        ObjectNode cluster = manifest != null ? manifest.cluster() : ObjectKind.CLUSTER.newObject(sourceName);
        String describedName = ObjectKind.nameOf(cluster);
        String newName = name != null ? name : describedName;
        if (api.get(ObjectKind.CLUSTER, newName).isPresent()) {
            throw new IOException("KvCluster " + newName
                    + " already exists, and a restore always creates a new cluster. Choose another name with --name.");
        }
        cluster.withObject("/metadata").put("name", newName);
        if (manifest == null && live.path("spec") instanceof ObjectNode liveSpec) {
            cluster.set("spec", liveSpec.deepCopy().remove(NOT_INHERITED));
        }
        ObjectNode spec = cluster.withObject("/spec");
        layout.applyTo(spec);
        locateArchive(api, spec, sourceName, live, dependencies);
        ObjectNode restore = spec.withObject("/bootstrap/restore");
        source.applyTo(restore, sourceName, api);
        if (!restore.has("clusterId") && locationIn(restore).equals(locationIn(live.at("/spec/backup")))) {
            RestoreSource.selectId(restore, live);
        }

        boolean copy = inheritance.requestsCopy() || !newName.equals(describedName);
        // A mode stays in force after it was removed from the spec, and a manifest may be older than the cluster.
        if (live.at("/status/security/clientAuth").asText().equals("Required")
                && (copy || !spec.path("security").has("clientAuth"))) {
            spec.withObject("/security").put("clientAuth", "Required");
        }
        if (copy) {
            inheritance.applyToCopy(cluster, dependencies, output.err());
        } else if (newName.equals(sourceName)) {
            inheritance.applyToReplacement(cluster, output.err());
        }
        if (manifest == null && live.isMissingNode()) {
            output.err()
                    .println(
                            newName
                                    + " gets the default spec, without the source's access rules. To keep them, restore with --file.");
        }
        if (describedName.equals(sourceName)) {
            // A manifest that kubectl has exported carries the annotation itself.
            translateRules(manifest == null ? live : cluster, cluster);
        }
        return cluster;
    }

    /** Makes the source's access rules grant the same keys in a new cluster. */
    private void translateRules(JsonNode original, ObjectNode cluster) {
        for (String identity : EmptyPrefixRules.remove(original, cluster)) {
            output.err()
                    .println("Omitted the access rule for " + identity
                            + ", because its prefixes has no items. Add it to the new cluster with a prefix.");
        }
        if (EmptyPrefixRules.stateAllKeys(cluster)) {
            output.err().println("Added allKeys: true to the Read and Write rules that have no prefixes.");
        }
    }

    private void locateArchive(
            KubernetesApi api, ObjectNode spec, String sourceName, JsonNode live, List<ObjectNode> dependencies)
            throws IOException, InterruptedException {
        ObjectNode restore = spec.withObject("/bootstrap/restore");
        Optional<ObjectNode> given = archive.location(api, dependencies);
        if (given.isPresent()) {
            restore.remove(LOCATIONS).setAll(given.get());
        } else if (LOCATIONS.stream().noneMatch(restore::has)) {
            ObjectNode liveLocation = locationIn(live.at("/spec/backup"));
            ObjectNode location = spec.has("backup") ? locationIn(spec.path("backup")) : liveLocation;
            if (location.isEmpty()) {
                throw new IOException(
                        "KvCluster " + sourceName + (live.isMissingNode() ? " was not found" : " has no spec.backup")
                                + ". Specify its archive with --directory, --volume, --s3-bucket, or spec.backup in --file."
                                + (live.isMissingNode()
                                        ? " To copy it from another namespace, pass its manifest with --file, and add --copy."
                                        : " If it never had backups, nothing can be restored. To enable them, set spec.backup; in local mode, run: kv backup --directory DIR"));
            }
            restore.setAll(location);
        }
    }

    private static ObjectNode locationIn(JsonNode backup) {
        return backup instanceof ObjectNode object ? object.deepCopy().retain(LOCATIONS) : Output.object();
    }

    private static String describe(JsonNode restore) {
        String point = restore.has("backup")
                ? "backup " + restore.path("backup").asText()
                : restore.has("time") ? "the state at " + restore.path("time").asText() : "the latest recovery point";
        return point + " of " + restore.path("cluster").asText();
    }

    private void print(ObjectNode cluster, List<ObjectNode> dependencies) throws IOException {
        ObjectNode all = Output.object().put("apiVersion", "v1").put("kind", "List");
        all.putArray("items").addAll(dependencies).add(cluster);
        JsonNode manifest = dependencies.isEmpty() ? cluster : all;
        String yaml = new YAMLMapper().writeValueAsString(manifest);
        output.result(manifest, out -> out.print(yaml));
    }

    private void hintAfterFailure(String created, RestoreProgress progress) {
        if (progress.phase().equals("Skipped")) {
            output.hint(
                    "KvCluster " + created
                            + " has the volumes of an earlier cluster or restore with this name. Choose another --name, or delete this KvCluster and its PVCs if you no longer need their data.");
            return;
        }
        String deletion =
                "The operator keeps retrying. Correct the cause, or delete the new cluster: kubectl delete kvc "
                        + created + kubernetes.hint();
        String volumes = "pvc -l kvcluster.io/cluster=" + created + kubernetes.hint();
        if (progress.hasBegunImport()) {
            output.hint(deletion + " && kubectl delete " + volumes);
        } else {
            // The PVCs may belong to an earlier cluster with this name.
            output.hint(deletion);
            output.hint(
                    "After you delete it, you can repeat this command with other options. Its PVCs remain: kubectl get "
                            + volumes);
        }
    }

    private int report(RestoreProgress progress, boolean local) {
        ObjectNode json = progress.json();
        String created = json.path("cluster").asText();
        output.result(json, out -> {
            if (progress.isComplete()) {
                out.printf(
                        "%s is restored and ready; its data is complete until %s%n",
                        created, json.path("completeUntil").asText());
                if (json.has("warning")) {
                    out.println("WARNING: " + json.path("warning").asText());
                }
            }
        });
        if (progress.isComplete()) {
            if (local && !json.path("addresses").isEmpty()) {
                output.hint("To connect: kv status --server "
                        + json.at("/addresses/0").asText());
            }
            if (!progress.cluster().path("spec").has("backup")) {
                output.hint("Backups are not enabled for " + created + ". To keep the cluster, set its spec.backup.");
            }
            return ExitCode.OK;
        }
        if (progress.hasFailed()) {
            output.error(created + " was not restored: " + progress.message());
            hintAfterFailure(created, progress);
            return ExitCode.FAILED;
        }
        if (waiting.waits()) {
            output.error("the restore of " + created + " did not complete within " + waiting.limitText()
                    + ", and continues in the background. " + progress.phase() + ": " + progress.message());
        }
        output.hint("To follow the restore: kubectl describe kvc " + created + kubernetes.hint());
        return waiting.waits() ? ExitCode.FAILED : ExitCode.OK;
    }
}
