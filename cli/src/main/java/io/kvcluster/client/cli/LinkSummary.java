package io.kvcluster.client.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.proto.ring.ClusterLink;
import io.kvcluster.ring.Ring;
import io.kvcluster.ring.RingLink;
import java.io.PrintWriter;
import java.util.stream.Collectors;

/** The lines of {@code kv status} about a cluster's link and the writes that it accepts. */
final class LinkSummary {
    private LinkSummary() {}

    static ObjectNode json(RingLink link) {
        ClusterLink table = link.table();
        ObjectNode json = Output.object().put("id", link.id()).put("role", link.isPrimary() ? "Primary" : "Secondary");
        json.put("address", table.getAddress()).put("remoteClusterId", table.getRemoteClusterId());
        json.put("replication", table.getSynchronous() ? "Sync" : "Async").put("paused", table.getPaused());
        table.getMultiWriterPrefixesList().forEach(json.putArray("multiWriterPrefixes")::add);
        return json;
    }

    /** Prints nothing for a writable cluster without a link. */
    static void print(Ring ring, PrintWriter out) {
        RingLink link = ring.link();
        if (link.exists()) {
            out.printf(
                    "link         %s of %s, %s by default%s%s%n",
                    link.isPrimary() ? "primary" : "secondary",
                    link.table().getAddress(),
                    link.table().getSynchronous() ? "sync" : "async",
                    link.isBound() ? "" : "; waiting for the first handshake",
                    link.table().getPaused() ? "; paused" : "");
        }
        if (ring.isReadOnly() || (link.exists() && !ring.isLoading())) {
            out.println("writes       " + writes(ring));
        }
    }

    private static String writes(Ring ring) {
        if (ring.isReadOnly()) {
            return ring.link().isPrimary()
                    ? "none: read-only (spec.readOnly), or the secondary was promoted"
                    : "none: read-only (spec.readOnly)";
        }
        String prefixes = ring.link().table().getMultiWriterPrefixesList().stream()
                .map(prefix -> '"' + prefix + '"')
                .collect(Collectors.joining(", "));
        if (ring.link().isSecondary()) {
            return prefixes.isEmpty() ? "none: read-only secondary" : "only keys that start with " + prefixes;
        }
        return prefixes.isEmpty() ? "all keys" : "all keys; the secondary also writes keys that start with " + prefixes;
    }
}
