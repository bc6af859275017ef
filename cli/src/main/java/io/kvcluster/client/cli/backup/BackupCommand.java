package io.kvcluster.client.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.Units;
import io.kvcluster.client.cli.kubernetes.KubernetesApi;
import io.kvcluster.client.cli.kubernetes.KubernetesOptions;
import io.kvcluster.client.cli.kubernetes.LocalApi;
import io.kvcluster.client.cli.kubernetes.Names;
import io.kvcluster.client.cli.kubernetes.ObjectKind;
import io.kvcluster.client.cli.kubernetes.WaitOptions;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kv backup}. */
@Command(
        name = "backup",
        mixinStandardHelpOptions = true,
        description = {
            "Create a named backup, or list backups and recovery windows.",
            "The command creates a KvBackup and waits until its data has been read back and verified. The cluster must have spec.backup; in local mode, --directory sets it. On Kubernetes, the command runs kubectl.",
            "The backup continues if this command is interrupted. The exit code is 1 if the backup fails or does not complete within --limit."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class BackupCommand implements Callable<Integer> {
    private static final DateTimeFormatter NAME_SUFFIX =
            DateTimeFormatter.ofPattern("-yyyyMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Set<String> FINAL_STATES = Set.of("Completed", "Failed", "Damaged");
    private static final Duration MAX_KEEP_FOR = Duration.ofDays(36_500);

    @Parameters(
            arity = "0..1",
            paramLabel = "CLUSTER",
            description = "The KvCluster. Optional if the namespace has exactly one, and with --list.")
    private @Nullable String cluster;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "Name of the KvBackup. Default: the cluster's name and the time in UTC.")
    private @Nullable String name;

    @Option(
            names = "--keep-for",
            paramLabel = "TIME",
            description = "How long the backup is protected from retention. Default: 30d.")
    private @Nullable Duration keepFor;

    @Option(
            names = "--directory",
            paramLabel = "DIR",
            description =
                    "Local mode only: first enable continuous backup to this directory, which restarts the pods one at a time. It must be outside the state directory.")
    private @Nullable Path directory;

    @Option(names = "--list", description = "List the backups and the recovery window, and create nothing.")
    private boolean list;

    @Mixin
    private WaitOptions waiting;

    @Mixin
    private KubernetesOptions kubernetes;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        validate();
        KubernetesApi api = kubernetes.open();
        if (list) {
            BackupList backups = BackupList.read(api, cluster);
            output.result(backups.json(), backups::print);
            return ExitCode.OK;
        }
        JsonNode found = api.cluster(cluster);
        String source = ObjectKind.nameOf(found);
        ObjectNode backup =
                ObjectKind.BACKUP.newObject(name != null ? name : source + NAME_SUFFIX.format(Instant.now()));
        if (api.get(ObjectKind.BACKUP, ObjectKind.nameOf(backup)).isPresent()) {
            throw new IOException("KvBackup " + ObjectKind.nameOf(backup) + " already exists; choose another --name");
        }
        if (directory != null) {
            enable(HostDirectory.of(api, directory), found);
        } else if (!found.path("spec").has("backup")) {
            throw new IOException("backups are not enabled for KvCluster " + source + ". Set its spec.backup"
                    + (api instanceof LocalApi ? ", or add --directory DIR." : "."));
        }
        ObjectNode spec = backup.putObject("spec").put("cluster", source);
        if (keepFor != null) {
            long seconds = keepFor.toSeconds();
            spec.put(
                    "keepFor",
                    seconds % 3600 == 0
                            ? seconds / 3600 + "h"
                            : seconds % 60 == 0 ? seconds / 60 + "m" : seconds + "s");
        }
        JsonNode created = api.create(ObjectKind.BACKUP, backup);
        output.hint("Created KvBackup " + ObjectKind.nameOf(created) + ".");
        return report(waiting.follow(
                api,
                created,
                each -> FINAL_STATES.contains(BackupStatus.state(each)),
                BackupCommand::progress,
                output.err()));
    }

    private void validate() {
        if (list && (name != null || keepFor != null || directory != null)) {
            throw new IllegalArgumentException(
                    "--list creates nothing and cannot be combined with --name, --keep-for or --directory");
        }
        if (keepFor != null && (keepFor.toSeconds() < 1 || keepFor.compareTo(MAX_KEEP_FOR) > 0)) {
            throw new IllegalArgumentException("--keep-for is " + Units.duration(keepFor) + ", but must be from 1s to "
                    + Units.duration(MAX_KEEP_FOR));
        }
        Names.checkCluster("CLUSTER", cluster);
        Names.checkBackup("--name", name);
    }

    private void enable(HostDirectory archive, JsonNode found) throws IOException, InterruptedException {
        String source = ObjectKind.nameOf(found);
        if (found.path("spec").has("backup")) {
            if (!archive.claims()
                    .contains(found.at("/spec/backup/volume/claimName").asText())) {
                throw new IOException("KvCluster " + source + " already backs up to another location than "
                        + archive.path() + ". Omit --directory, or change its spec.backup.");
            }
            return;
        }
        if (!Files.isWritable(Files.createDirectories(archive.path()))) {
            throw new AccessDeniedException(archive.path().toString());
        }
        List<ObjectNode> storage = new ArrayList<>();
        ObjectNode patch = Output.object();
        patch.withObject("/spec/backup/volume").put("claimName", archive.claim(storage));
        for (ObjectNode object : storage) {
            archive.api().create(ObjectKind.of(object).orElseThrow(), object);
        }
        archive.api().patch(ObjectKind.CLUSTER, source, patch);
        output.hint("Enabled continuous backup of " + source + " to " + archive.path()
                + ". The pods restart one at a time.");
    }

    private static String progress(JsonNode backup) {
        return Units.progress(backup.at("/status/percent").asInt() / 100.0) + state(backup);
    }

    private static String state(JsonNode backup) {
        return BackupStatus.state(backup) + ": " + backup.at("/status/message").asText("waiting for the operator");
    }

    private int report(JsonNode backup) {
        ObjectNode json = BackupStatus.summary(backup);
        String created = ObjectKind.nameOf(backup);
        String state = BackupStatus.state(backup);
        boolean completed = state.equals("Completed");
        output.result(json, out -> {
            if (completed) {
                out.printf(
                        "backup %s of %s is verified: %s, %s, complete until %s%n",
                        created,
                        json.path("cluster").asText(),
                        Units.count(json.path("records").asLong(), "record"),
                        Units.bytes(json.path("bytes").asDouble()),
                        json.path("time").asText());
            }
        });
        if (completed) {
            output.hint("To restore it: kv restore " + json.path("cluster").asText() + " --backup " + created
                    + " --name NEW" + kubernetes.hint());
            return ExitCode.OK;
        }
        if (FINAL_STATES.contains(state)) {
            output.error("backup " + created + " is " + state(backup));
            return ExitCode.FAILED;
        }
        if (waiting.waits()) {
            output.error("backup " + created + " did not complete within " + waiting.limitText()
                    + ", and continues in the background. " + state(backup));
        }
        output.hint("To follow the backup: kv backup --list" + kubernetes.hint());
        return waiting.waits() ? ExitCode.FAILED : ExitCode.OK;
    }
}
