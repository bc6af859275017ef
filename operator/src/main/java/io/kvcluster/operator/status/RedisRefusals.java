package io.kvcluster.operator.status;

import io.kvcluster.operator.nodeadmin.NodeReport;
import io.kvcluster.operator.nodeadmin.NodeReport.RefusedRedisCommand;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Summarizes the commands that the Redis ports have refused, because libraries often hide those errors. */
final class RedisRefusals {
    private static final int MAX_NAMES = 20;

    private RedisRefusals() {}

    /** Empty if there are none. */
    static Optional<String> describe(Stream<NodeReport> reports) {
        Map<String, SortedSet<String>> byCause = reports.flatMap(report -> report.refusedRedisCommands().stream())
                .collect(Collectors.groupingBy(
                        RefusedRedisCommand::cause,
                        TreeMap::new,
                        Collectors.mapping(
                                each -> each.command().toUpperCase(Locale.ROOT),
                                Collectors.toCollection(TreeSet::new))));
        return byCause.isEmpty()
                ? Optional.empty()
                : Optional.of(byCause.entrySet().stream()
                        .map(each -> names(each.getValue()) + " (" + remedy(each.getKey()) + ")")
                        .collect(Collectors.joining(
                                "; ", "the Redis port has refused commands within the last hour: ", "")));
    }

    private static String names(SortedSet<String> commands) {
        return commands.stream().limit(MAX_NAMES).collect(Collectors.joining(", "))
                + (commands.size() > MAX_NAMES ? " and " + (commands.size() - MAX_NAMES) + " more" : "");
    }

    private static String remedy(String cause) {
        return switch (cause) {
            case "unsupported" -> "not supported";
            case "limit" -> "beyond a limit, which the node's log names";
            case "scripts" ->
                "needs the permission Script in spec.security.access, or spec.resp.scripts for all clients";
            default -> "needs spec.resp." + cause;
        };
    }
}
