package io.kvcluster.client.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.client.KvClient;
import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.common.Units;
import io.kvcluster.proto.kv.NodeView;
import io.kvcluster.proto.ring.Member;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingJson;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Mixin;

@Command(
        name = "ring",
        mixinStandardHelpOptions = true,
        description = {
            "Show how partitions are assigned to members.",
            "Each cell of the map is a partition, drawn with the letter and colour of its primary. An exclamation mark means that fewer than a majority of its replicas are up. The last line counts the Raft logs, which partitions with the same replicas share. With -o json, the command prints the ring table."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class RingCommand implements Callable<Integer> {
    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private static final List<String> COLOURS =
            List.of("fg(39)", "fg(208)", "fg(76)", "fg(170)", "fg(220)", "fg(51)", "fg(203)", "fg(141)");
    private static final int CELLS_PER_LINE = 64;

    @Mixin
    private ConnectionOptions connection;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws JsonProcessingException {
        try (KvClient client = connection.open()) {
            ClusterView cluster = ClusterQueries.of(client, connection);
            JsonNode table = Output.JSON.readTree(RingJson.write(cluster.ring().table()));
            output.result(table, out -> print(cluster, out));
            output.hint("To find the replicas of a key: kv mapping KEY");
            return ExitCode.OK;
        }
    }

    private void print(ClusterView cluster, PrintWriter out) {
        Ring ring = cluster.ring();
        Ansi ansi = output.ansi();
        out.printf(
                "ring %s, epoch %d, %d partitions, %d replicas each%n%n",
                ring.cluster(),
                ring.epoch(),
                ring.partitions(),
                ring.replicas(0).size());
        out.println(
                "primary of each partition (letter = member below, ! = no majority; rows start at the partition shown):");
        for (int from = 0; from < ring.partitions(); from += CELLS_PER_LINE) {
            StringBuilder line = new StringBuilder(String.format("%5d  ", from));
            for (int p = from; p < Math.min(ring.partitions(), from + CELLS_PER_LINE); p++) {
                line.append(cell(cluster, p, ansi));
            }
            out.println(line);
        }
        out.println();
        Map<String, NodeView> views = cluster.byStore();
        for (Member member : ring.members()) {
            out.println(legend(ring, member, views, ansi));
        }
        out.printf("%n%s%n", logs(ring));
    }

    private static String logs(Ring ring) {
        long logs = IntStream.range(0, ring.partitions())
                .mapToObj(ring::log)
                .distinct()
                .count();
        long changing =
                IntStream.range(0, ring.partitions()).filter(ring::isHandedOver).count();
        return "Raft logs: " + logs + " for " + ring.partitions() + " partitions"
                + (changing == 0 ? "" : ", of which " + changing + " are changing their log");
    }

    private static String cell(ClusterView cluster, int partition, Ansi ansi) {
        Ring ring = cluster.ring();
        if (cluster.upReplicas(partition) < ring.majority(partition)) {
            return ansi.string("@|red,bold !|@");
        }
        int member = ring.members().indexOf(ring.primary(partition));
        return ansi.string("@|" + COLOURS.get(member % COLOURS.size()) + " " + letter(member) + "|@");
    }

    private String legend(Ring ring, Member member, Map<String, NodeView> views, Ansi ansi) {
        int position = ring.members().indexOf(member);
        int held = ring.partitionsOf(member.getStoreId()).size();
        long primary = IntStream.range(0, ring.partitions())
                .filter(p -> ring.primary(p).equals(member))
                .count();
        NodeView view = views.get(member.getStoreId());
        String live = view == null ? "?" : ClusterQueries.upOrDown(output, view.getUp());
        String bar = Units.bar((double) held / ring.partitions(), 16);
        return ansi.string("@|" + COLOURS.get(position % COLOURS.size()) + " " + letter(position) + "|@")
                + String.format(
                        "  %-20s %-12s %s  %s holds %d, primary of %d",
                        member.getName(),
                        member.getZone().isEmpty() ? "-" : member.getZone(),
                        live,
                        bar,
                        held,
                        primary);
    }

    private static char letter(int member) {
        return LETTERS.charAt(member % LETTERS.length());
    }
}
