package io.kvcluster.local.cli;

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
        for (PortTable.Pair pair : PortTable.read(folder.path())) {
            if (pair.owner() instanceof ClusterName(String namespace, String name)) {
                lines.add(List.of(
                        namespace.equals("default") ? name : namespace + "/" + name,
                        "localhost:" + pair.http(),
                        "localhost:" + pair.grpc()));
            }
        }
        if (!lines.isEmpty()) {
            lines.addFirst(List.of("CLUSTER", "HTTP", "GRPC"));
            out.println(TextTable.render(lines));
        }
    }
}
