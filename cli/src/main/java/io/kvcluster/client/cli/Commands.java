package io.kvcluster.client.cli;

import com.google.common.base.Strings;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import io.kvcluster.client.cli.backup.BackupCommand;
import io.kvcluster.client.cli.backup.RestoreCommand;
import io.kvcluster.client.cli.bench.BenchCommand;
import io.kvcluster.client.cli.link.PromoteCommand;
import io.kvcluster.client.cli.link.UnlinkCommand;
import io.kvcluster.client.cli.lock.LockCommand;
import io.kvcluster.client.cli.security.LoginCommand;
import io.kvcluster.client.cli.security.TokenCommand;
import io.kvcluster.client.cli.undo.UndoCommand;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The subcommands of {@code kv}, and how to find the one that a user means. */
final class Commands {
    /** By heading, in the order in which the help lists them. */
    private static final Map<String, Map<String, Class<?>>> GROUPS = ImmutableMap.of(
            "Data",
            ImmutableMap.of(
                    "get", GetCommand.class,
                    "put", PutCommand.class,
                    "delete", DeleteCommand.class,
                    "increment", IncrementCommand.class,
                    "expire", ExpireCommand.class,
                    "txn", TxnCommand.class,
                    "keys", KeysCommand.class,
                    "watch", WatchCommand.class,
                    "batch", BatchCommand.class,
                    "lock", LockCommand.class),
            "Backup",
            ImmutableMap.of(
                    "undo", UndoCommand.class,
                    "import", ImportCommand.class,
                    "export", ExportCommand.class,
                    "verify", VerifyCommand.class,
                    "backup", BackupCommand.class,
                    "restore", RestoreCommand.class),
            "Cluster",
            ImmutableMap.ofEntries(
                    Map.entry("standalone", StandaloneCommand.class),
                    Map.entry("local", LocalCommand.class),
                    Map.entry("status", StatusCommand.class),
                    Map.entry("ring", RingCommand.class),
                    Map.entry("nodes", NodesCommand.class),
                    Map.entry("mapping", MappingCommand.class),
                    Map.entry("plan", PlanCommand.class),
                    Map.entry("repair", RepairCommand.class),
                    Map.entry("promote", PromoteCommand.class),
                    Map.entry("unlink", UnlinkCommand.class),
                    Map.entry("bench", BenchCommand.class)),
            "Security",
            ImmutableMap.of("login", LoginCommand.class, "token", TokenCommand.class),
            "Other",
            ImmutableMap.of("help", CommandLine.HelpCommand.class));

    static final Map<String, Class<?>> ALL = GROUPS.values().stream()
            .flatMap(group -> group.entrySet().stream())
            .collect(ImmutableMap.toImmutableMap(Map.Entry::getKey, Map.Entry::getValue));

    /** The names that other tools use. */
    private static final Map<String, String> SYNONYMS = ImmutableMap.of(
            "del", "delete",
            "rm", "delete",
            "set", "put",
            "ls", "keys",
            "list", "keys",
            "scan", "keys",
            "incr", "increment",
            "health", "status",
            "snapshot", "backup",
            "version", "--version");

    private Commands() {}

    static String list(Help help) {
        return GROUPS.entrySet().stream()
                .map(group -> "%n%s commands:%n".formatted(group.getKey())
                        + help.commandList(Maps.filterKeys(help.subcommands(), group.getValue()::containsKey)))
                .collect(Collectors.joining());
    }

    /** Suggests a synonym, or a command that differs by one typing error. picocli would suggest "delete" for "gte". */
    static Optional<String> suggest(String unknown) {
        String word = unknown.toLowerCase(Locale.ROOT);
        return Optional.ofNullable(SYNONYMS.get(word))
                .or(() -> ALL.keySet().stream()
                        .filter(name -> isTypoOf(name, word))
                        .findFirst());
    }

    private static boolean isTypoOf(String name, String word) {
        String start = Strings.commonPrefix(name, word);
        String expected = name.substring(start.length());
        String typed = word.substring(start.length());
        int end = Strings.commonSuffix(expected, typed).length();
        expected = expected.substring(0, expected.length() - end);
        typed = typed.substring(0, typed.length() - end);
        return (expected.length() <= 1 && typed.length() <= 1)
                || (typed.length() == 2
                        && new StringBuilder(typed).reverse().toString().equals(expected));
    }

    /** Turns {@code -s HOST get a} into {@code get -s HOST a}. Any other arguments stay as they are. */
    static String[] withCommandFirst(String[] args) {
        if (args.length == 0 || !args[0].startsWith("-")) {
            return args;
        }
        CommandSpec shared = CommandSpec.forAnnotatedObject(StatusCommand.class);
        int command = 0;
        while (command < args.length && args[command].startsWith("-")) {
            OptionSpec option = shared.optionsMap().get(args[command]);
            command += option == null ? 1 : 1 + option.arity().min();
        }
        Class<?> type = command < args.length ? ALL.get(args[command]) : null;
        if (type == null) {
            return args;
        }
        boolean nested = command + 1 < args.length
                && CommandSpec.forAnnotatedObject(type).subcommands().containsKey(args[command + 1]);
        List<String> moved = new ArrayList<>(List.of(args));
        Collections.rotate(moved.subList(0, command + (nested ? 2 : 1)), -command);
        return moved.toArray(String[]::new);
    }
}
