package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.kvcluster.client.Address;
import io.kvcluster.client.ClientReason;
import io.kvcluster.client.GetOutcome;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.KvClientConfig;
import io.kvcluster.client.Level;
import io.kvcluster.client.bulk.AckFile;
import io.kvcluster.client.bulk.KeyText;
import io.kvcluster.client.bulk.Verifier;
import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.ProgressLine;
import io.kvcluster.client.cli.common.Table;
import io.kvcluster.client.cli.common.Units;
import io.kvcluster.ring.Ring;
import io.kvcluster.security.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "verify",
        mixinStandardHelpOptions = true,
        description = {
            "Verify an import, or check that replicas or linked clusters are equal.",
            "With --acked, the command reads every key that kv import logged and reports missing or different values. A value logged in FILE.unknown is also accepted, because that write may have been applied later.",
            "With --equal, it compares the replicas of all partitions.",
            "With --against, it compares the keys, versions and values of two clusters at quorum. It reads a key that differs again until --limit has passed, so writes in transit are not reported. It stops after 10,000 differences.",
            "The exit code is 1 if a key is wrong, or if the replicas or clusters still differ after --limit. With --acked and --equal, it is also 1 if the credentials are rejected. It is 3 if no difference was found but the check is incomplete, for example after a timeout."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class VerifyCommand implements Callable<Integer> {
    private static final Set<String> NO_CONNECTION =
            Set.of(ClientReason.NODE_UNREACHABLE.name(), ClientReason.NO_ANSWER.name());

    private static final int SHOWN = 50;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private Output output;

    @Option(
            names = "--acked",
            paramLabel = "FILE",
            description =
                    "The log written by kv import --acked. One of this option, --equal and --against is required.")
    private @Nullable Path acked;

    @Option(names = "--equal", description = "Compare the replicas of all partitions.")
    private boolean equal;

    @Option(
            names = "--against",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "Compare with the cluster at these comma-separated addresses of nodes or of a Service.")
    private List<Address> against = new ArrayList<>();

    @Option(
            names = "--against-credentials",
            paramLabel = "DIR",
            description =
                    "The credentials directory for the cluster in --against. Default: none, for a plaintext connection.")
    private String againstCredentials = "";

    @Option(
            names = "--limit",
            paramLabel = "TIME",
            defaultValue = "30s",
            description =
                    "With --equal or --against, the maximum time to wait for a difference to disappear. Default: ${DEFAULT-VALUE}.")
    private Duration limit;

    @Option(
            names = {"-c", "--consistency"},
            paramLabel = "LEVEL",
            defaultValue = "quorum",
            description = "Consistency level of the reads with --acked. Default: ${DEFAULT-VALUE}.")
    private Level level;

    @Option(
            names = "--replicas",
            description =
                    "With --acked, also read each key from every replica; all members must be reachable. With --equal, list up to 50 keys that differ.")
    private boolean replicas;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path acknowledged = acked;
        if (Stream.of(acknowledged != null, equal, !against.isEmpty())
                        .filter(set -> set)
                        .count()
                != 1) {
            throw new IllegalArgumentException("specify exactly one of --acked FILE, --equal and --against HOST:PORT");
        }
        if (!against.isEmpty() && (replicas || level != Level.QUORUM)) {
            throw new IllegalArgumentException(
                    "--against reads at quorum and cannot be combined with --replicas or another --consistency");
        }
        if (against.isEmpty() && !againstCredentials.isEmpty()) {
            throw new IllegalArgumentException("--against-credentials requires --against");
        }
        if (acknowledged != null && (!Files.isReadable(acknowledged) || Files.isDirectory(acknowledged))) {
            throw new IllegalArgumentException("--acked is '" + acknowledged + "', but must be a readable file");
        }
        try (KvClient client = connection.open()) {
            return check(client, acknowledged);
        }
    }

    private int check(KvClient client, @Nullable Path acknowledged) throws InterruptedException {
        try {
            if (!against.isEmpty()) {
                return new EqualClusters(client, connection, output).call(otherCluster(), limit);
            }
            return acknowledged == null
                    ? new EqualReplicas(client, connection, output).call(limit, replicas)
                    : verify(client, AckFile.read(acknowledged));
        } catch (IOException | Errors.CommandFailure e) {
            int code = Errors.report(e, output.err());
            // Repeating the check does not help with rejected credentials.
            return code == ExitCode.FAILED && !(e instanceof Errors.NoAccess) ? ExitCode.UNKNOWN : code;
        }
    }

    private KvClientConfig otherCluster() {
        KvClientConfig config = KvClientConfig.of(against.toArray(Address[]::new));
        return againstCredentials.isEmpty()
                ? config
                : config.withCredentials(Credentials.directory("--against-credentials", againstCredentials));
    }

    private int verify(KvClient client, AckFile file) throws IOException, InterruptedException {
        if (client.awaitRing(connection.timeout()).isEmpty()) {
            if (client.accessError().isPresent()) {
                throw new Errors.NoAccess(connection.noRing(client));
            }
            throw new IOException(connection.noRing(client));
        }
        Ring ring = client.ring().orElseThrow();
        if (replicas) {
            requireEveryMember(client, ring);
        }
        Verifier verifier = new Verifier(client, file, connection.options(level), replicas);
        long begin = System.nanoTime();
        List<Verifier.Finding> findings;
        try (ProgressLine _ = ProgressLine.start(
                output.err(), () -> line(verifier, file.keys().size(), System.nanoTime() - begin))) {
            findings = verifier.run(ring);
        }
        report(verifier, file, findings, Duration.ofNanos(System.nanoTime() - begin));
        if (verifier.wrong() > 0) {
            return ExitCode.FAILED;
        }
        return verifier.unreadable() == 0 ? ExitCode.OK : ExitCode.UNKNOWN;
    }

    private static String line(Verifier verifier, int keys, long nanos) {
        double fraction = (double) verifier.checked() / Math.max(1, keys);
        return Units.progress(fraction) + Units.count(verifier.checked()) + " keys, "
                + Units.count(verifier.reads() / (nanos / 1e9))
                + " reads/s"
                + verdict(verifier, "");
    }

    private void report(Verifier verifier, AckFile file, List<Verifier.Finding> findings, Duration elapsed) {
        ObjectNode json = Output.object();
        json.put("acknowledged", file.keys().size()).put("reads", verifier.reads());
        json.put("ended", verifier.expired());
        json.put("wrong", verifier.wrong())
                .put("unreadable", verifier.unreadable())
                .put("seconds", elapsed.toMillis() / 1e3);
        ArrayNode list = json.putArray("findings");
        for (Verifier.Finding finding : findings) {
            ObjectNode one = list.addObject();
            KeyText.write(one, finding.key());
            one.put("finding", label(finding)).put("node", finding.node()).put("detail", finding.detail());
        }
        output.result(json, out -> {
            if (!findings.isEmpty()) {
                Table table = new Table("KEY", "FINDING", "REPLICA", "DETAIL");
                findings.stream()
                        .limit(SHOWN)
                        .forEach(finding -> table.row(
                                KeyText.of(finding.key()),
                                label(finding),
                                finding.node().isEmpty() ? "(" + level.label() + ")" : finding.node(),
                                finding.detail()));
                table.print(out);
                long more = verifier.wrong() + verifier.unreadable() - SHOWN;
                if (more > 0) {
                    out.println("… and " + Units.count(more) + " more; up to 10,000 with -o json");
                }
            }
            out.printf(
                    "%s acknowledged keys, %s reads in %s%s%n",
                    Units.count(file.keys().size()),
                    Units.count(verifier.reads()),
                    Units.duration(elapsed),
                    verdict(verifier, ": all verified"));
        });
        if (findings.stream().anyMatch(finding -> finding.kind() == Verifier.Kind.UNREADABLE)) {
            output.hint("An unreadable key is not necessarily lost. Check kv status, then verify again.");
        }
    }

    private static String verdict(Verifier verifier, String allRight) {
        String wrong = verifier.wrong() > 0 ? ", " + Units.count(verifier.wrong()) + " WRONG" : "";
        String unreadable = verifier.unreadable() > 0 ? ", " + Units.count(verifier.unreadable()) + " unreadable" : "";
        return wrong.isEmpty() && unreadable.isEmpty() ? allRight : wrong + unreadable;
    }

    private static String label(Verifier.Finding finding) {
        return finding.kind().name().toLowerCase(Locale.ROOT);
    }

    private void requireEveryMember(KvClient client, Ring ring) throws IOException {
        ByteString probe = ByteString.copyFromUtf8("kvcluster.probe");
        Map<String, CompletableFuture<GetOutcome>> reads = new LinkedHashMap<>();
        ring.members()
                .forEach(member -> reads.put(
                        member.getName(),
                        client.getFromAsync(member.getStoreId(), probe, connection.options(Level.LOCAL))));
        Map<String, Address> unreachable = new LinkedHashMap<>(client.addresses());
        reads.forEach((name, read) -> {
            if (!(read.join() instanceof GetOutcome.Failed failed && NO_CONNECTION.contains(failed.reason()))) {
                unreachable.remove(name);
            }
        });
        if (!unreachable.isEmpty()) {
            throw new IOException("--replicas reads from every member, but these cannot be reached from here: "
                    + unreachable + "\nSee kv nodes for members that are down.");
        }
    }
}
