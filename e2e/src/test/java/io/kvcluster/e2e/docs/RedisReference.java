package io.kvcluster.e2e.docs;

import io.kvcluster.node.redis.CommandTable;
import io.kvcluster.node.redis.RedisCommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Generates the table of commands in docs/reference/redis.md. */
final class RedisReference {
    private static final String START = "<!-- commands -->\n";
    private static final String END = "<!-- end -->";

    private RedisReference() {}

    static String generate(String page) {
        Map<String, List<String>> rows = new LinkedHashMap<>();
        for (RedisCommand command : CommandTable.all()) {
            String row = "| COMMANDS | " + inside(command) + " | " + permissions(command) + " |\n";
            rows.computeIfAbsent(row, _ -> new ArrayList<>())
                    .add("`" + command.name().toUpperCase(Locale.ROOT) + "`");
        }
        StringBuilder table = new StringBuilder("| Commands | Allowed inside | Needs |\n|---|---|---|\n");
        rows.forEach((row, names) -> table.append(row.replace("COMMANDS", String.join(", ", names))));
        return page.substring(0, page.indexOf(START)) + START + "\n" + table + "\n" + page.substring(page.indexOf(END));
    }

    private static String inside(RedisCommand command) {
        if (!command.isPure()) {
            return Set.of("keys", "scan").contains(command.name()) ? "Scripts" : "";
        }
        return command.isScript() || command.group() == RedisCommand.Group.TRANSACTIONS
                ? "`MULTI`"
                : "`MULTI`, scripts";
    }

    private static String permissions(RedisCommand command) {
        if (command.keys() == RedisCommand.Keys.NONE) {
            return command.group() == RedisCommand.Group.KEYS ? "See below" : "";
        }
        return !command.use().writes() ? "`Read`" : command.use().reads() ? "`Read`, `Write`" : "`Write`";
    }
}
