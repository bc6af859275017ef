package io.kvcluster.local.cli;

import io.kvcluster.local.AdminCredentials;
import io.kvcluster.local.ClusterName;
import io.kvcluster.local.PortTable;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** Prints the localhost addresses of the KvClusters. */
final class PortList {
    private PortList() {}

    /** Prints a table and an empty line, or nothing if no cluster has ports. */
    static void print(StateDirectory folder, PrintWriter out) {
        List<List<String>> lines = new ArrayList<>();
        List<PortTable.Pair> pairs = PortTable.read(folder.path());
        // The last two columns appear only if a cluster authenticates clients.
        int columns = pairs.stream().anyMatch(pair -> pair.https() != 0) ? 5 : 3;
        for (PortTable.Pair pair : pairs) {
            if (pair.owner() instanceof ClusterName owner) {
                boolean https = pair.https() != 0;
                lines.add(List.of(
                        owner.namespace().equals("default") ? owner.name() : owner.namespace() + "/" + owner.name(),
                        "localhost:" + pair.http(),
                        "localhost:" + pair.grpc(),
                        https ? "localhost:" + pair.https() : "-",
                        https ? AdminCredentials.directory(folder.path(), owner).toString() : "-"));
            }
        }
        if (!lines.isEmpty()) {
            lines.addFirst(List.of("CLUSTER", "HTTP", "GRPC", "HTTPS", "KV_CREDENTIALS"));
            out.println(TextTable.render(
                    lines.stream().map(line -> line.subList(0, columns)).toList()));
        }
    }
}
