package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.Level;
import io.kvcluster.client.bulk.ExportFile;
import io.kvcluster.client.bulk.ExportGaps;
import io.kvcluster.client.bulk.Exporter;
import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.ProgressLine;
import io.kvcluster.client.cli.common.Units;
import io.kvcluster.ring.Ring;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "export",
        mixinStandardHelpOptions = true,
        description = {
            "Export all keys and values as JSON Lines, for kv import.",
            "An export is not a snapshot. It includes every write that was acknowledged at quorum before it started, unless the key has changed since. If it is interrupted, continue with --resume.",
            "With --consistency local, no quorum or leader is needed: the command exports the data of the reachable replicas and reports the data that may be missing."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class ExportCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private Output output;

    @Parameters(
            paramLabel = "FILE",
            description =
                    "Output file, or - for standard output. It must not exist unless --resume is set. A name that ends in .gz enables gzip compression.")
    private String file;

    @Option(
            names = {"-c", "--consistency"},
            paramLabel = "LEVEL",
            defaultValue = "quorum",
            description =
                    "Consistency level of the reads; local exports from surviving replicas. Default: ${DEFAULT-VALUE}.")
    private Level level;

    @Option(names = "--resume", description = "Resume an interrupted export to FILE.")
    private boolean resume;

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (ExportFile lines = open();
                KvClient client = level == Level.LOCAL ? SurvivorConnection.open(connection) : connection.open()) {
            if (client.awaitRing(connection.timeout()).isEmpty()) {
                throw new IOException(connection.noRing(client));
            }
            Ring ring = client.ring().orElseThrow();
            Exporter exporter = new Exporter(client, connection.options(level), lines);
            long begin = System.nanoTime();
            try (ProgressLine _ = ProgressLine.start(output.err(), () -> line(exporter, ring, begin))) {
                exporter.run(ring);
            } catch (IOException e) {
                throw new IOException(
                        e.getMessage() + "\n" + Units.count(exporter.exported()) + " keys were written to "
                                + (file.equals("-") ? "standard output" : file)
                                + (file.equals("-")
                                        ? ""
                                        : "; resume with: "
                                                + connection.command(
                                                        "export",
                                                        "--resume " + file + " --consistency " + level.label())),
                        e);
            }
            report(exporter, begin);
            return exporter.gaps().hasUnreadData() ? ExitCode.FAILED : ExitCode.OK;
        }
    }

    private ExportFile open() throws IOException {
        if (file.equals("-")) {
            if (resume) {
                throw new ParameterException(
                        spec.commandLine(), "--resume requires a file: an export to standard output cannot be resumed");
            }
            return ExportFile.into(output.stream());
        }
        try {
            return ExportFile.open(Path.of(file), resume);
        } catch (FileAlreadyExistsException e) {
            throw new IOException(
                    file + " already exists: add --resume to continue an interrupted export, or choose another file",
                    e);
        }
    }

    private static Duration elapsed(long begin) {
        return Duration.ofNanos(System.nanoTime() - begin);
    }

    private static String line(Exporter exporter, Ring ring, long begin) {
        double fraction = exporter.partition() / (double) ring.partitions();
        double seconds = Math.max(0.001, elapsed(begin).toMillis() / 1e3);
        return Units.progress(fraction) + Units.count(exporter.exported()) + " keys, "
                + Units.bytes(exporter.bytes() / seconds) + "/s";
    }

    private void report(Exporter exporter, long begin) {
        ObjectNode json = Output.object().put("keys", exporter.exported()).put("bytes", exporter.bytes());
        json.put("withSiblings", exporter.withSiblings()).put("deletedOrExpired", exporter.deletedOrExpired());
        json.put("seconds", elapsed(begin).toMillis() / 1e3);
        ExportGaps gaps = exporter.gaps();
        json.put("complete", gaps.isEmpty());
        if (!gaps.isEmpty()) {
            gaps.writeTo(json);
            output.error(ExportWarnings.of(gaps));
        }
        if (level == Level.LOCAL && exporter.withSiblings() > 0) {
            output.error("warning: " + Units.count(exporter.withSiblings())
                    + " keys have several values (siblings). At level local, only the newest of each is exported");
        }
        if (file.equals("-")) {
            output.hint(Units.count(exporter.exported(), "key") + " in " + Units.duration(elapsed(begin)));
            return;
        }
        output.result(json, out -> {
            out.printf(
                    "%s keys, %s in %s%s%n",
                    Units.count(exporter.exported()),
                    Units.bytes(exporter.bytes()),
                    Units.duration(elapsed(begin)),
                    gaps.isEmpty() ? "" : " (partial export)");
            if (exporter.withSiblings() > 0) {
                out.println(Units.count(exporter.withSiblings()) + " keys have several values (siblings)");
            }
        });
        output.hint("To load it into another cluster: kv import " + file + " --acked imported.log --server HOST:PORT");
    }
}
