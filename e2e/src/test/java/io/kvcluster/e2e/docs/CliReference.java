package io.kvcluster.e2e.docs;

import static io.kvcluster.e2e.docs.Markdown.code;
import static io.kvcluster.e2e.docs.Markdown.escape;
import static io.kvcluster.e2e.docs.Markdown.link;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.kvcluster.client.cli.KvMain;
import io.kvcluster.local.cli.LocalMain;
import java.io.IOException;
import java.io.OutputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Generates the command-line reference from the picocli models and the help of the kubectl plugin. The output does not
 * depend on the terminal or on environment variables.
 */
final class CliReference {
    private static final Pattern ENV_DEFAULT = Pattern.compile("\\$\\{env:(\\w+):-([^}]*)}");
    /** Consecutive lines that are indented or list items, or one other line. */
    private static final Pattern BLOCK = Pattern.compile("(?m)(^ .*\\n?)+|(^- .*\\n?)+|.+");

    private static final String COMMON_OPTIONS = "Common options";
    private static final String INTRODUCTION = """
            This page lists the commands and options of [`kv`](#kv), [`kv local`](#kv-local) and \
            [`kubectl kv`](#kubectl-kv). Arguments are listed in their order on the command line, \
            and optional ones are in brackets. `-h, --help` prints the same text, and `-V, --version` the version.

            ```sh
            kv put greeting hello --ttl 1h
            kv get greeting --consistency quorum
            ```
            """;

    private final Markdown page = new Markdown("Command-line reference", "the commands' help texts");
    private final List<Group> groups;

    private record Argument(String name, String label, String description) {}

    /** Options that are described once. A command accepts the group if it has all of them, with the same texts. */
    private record Group(String name, List<Argument> options) {
        static Group of(String name, CommandLine command, String... options) {
            List<Argument> arguments = arguments(command.getCommandSpec());
            return new Group(
                    name,
                    Arrays.stream(options)
                            .map(option -> find(arguments, option))
                            .toList());
        }

        private static Argument find(List<Argument> arguments, String option) {
            return arguments.stream()
                    .filter(argument -> argument.name().equals(option))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(
                            "Common option " + option + " does not exist; update the groups in CliReference"));
        }
    }

    private CliReference(Map<String, CommandLine> kv, Map<String, CommandLine> local) {
        CommandLine put = kv.get("put");
        groups = List.of(
                Group.of("connection", put, "--server", "--credentials", "--forward", "--timeout"),
                Group.of("output", put, "--output"),
                Group.of("consistency", put, "--consistency"),
                Group.of("strong-only", kv.get("txn"), "--consistency"),
                Group.of("exit-codes", put, "--detailed-exit-codes"),
                Group.of("replication", put, "--replication"),
                Group.of("idempotency", put, "--idempotency-key", "--first-attempt"),
                Group.of("conditions", put, "--if-absent", "--if-exists", "--if-value", "--if-version"),
                Group.of("previous-value", put, "--get"),
                Group.of("kubernetes", kv.get("backup"), "--namespace", "--context", "--kubeconfig"),
                Group.of("waiting", kv.get("backup"), "--limit", "--no-wait"),
                Group.of("state", local.get("up"), "--dir"));
    }

    static String generate(Path kubectlPlugin) throws IOException, InterruptedException, ReflectiveOperationException {
        CommandLine kv = kv();
        CommandLine local = new CommandLine(LocalMain.class);
        CliReference reference = new CliReference(kv.getSubcommands(), local.getSubcommands());
        reference.page.paragraph(INTRODUCTION);
        reference.commonOptions();
        reference.command(kv, 2);
        reference.command(local, 2);
        reference.page.heading(2, code("kubectl kv"));
        reference.page.codeBlock("text", help(kubectlPlugin).replaceAll(" \\(see kv \\w+ --help\\)", ""));
        return reference.page.toString();
    }

    /** KvMain registers its subcommands lazily and exposes no model, so this reads its private table. */
    private static CommandLine kv() throws ReflectiveOperationException {
        Constructor<KvMain> constructor = KvMain.class.getDeclaredConstructor(OutputStream.class);
        constructor.setAccessible(true);
        CommandLine kv = new CommandLine(constructor.newInstance((Object) null));
        Field commands =
                Class.forName(KvMain.class.getPackageName() + ".Commands").getDeclaredField("ALL");
        commands.setAccessible(true);
        ((Map<?, ?>) commands.get(null)).forEach((name, command) -> kv.addSubcommand((String) name, command));
        return kv;
    }

    private void commonOptions() {
        page.heading(2, COMMON_OPTIONS);
        page.paragraph("Each command names the groups that it accepts. A write can have only one of the conditions.");
        page.table(
                List.of("Group", "Option", "Description"),
                groups.stream()
                        .flatMap(group -> group.options().stream()
                                .map(option -> List.of(group.name(), option.label(), option.description())))
                        .toList());
    }

    private void command(CommandLine command, int level) {
        CommandSpec spec = command.getCommandSpec();
        List<CommandLine> subcommands = command.getSubcommands().values().stream()
                .filter(each -> !each.getCommandSpec().helpCommand()
                        && !each.getCommandSpec().usageMessage().hidden())
                .distinct()
                .toList();
        page.heading(level, code(spec.qualifiedName()));
        prose(spec.usageMessage().description());
        if (!subcommands.isEmpty()) {
            page.paragraph(subcommands.stream()
                    .map(CommandLine::getCommandSpec)
                    .map(each -> link(code(each.name()), each.qualifiedName()))
                    .collect(Collectors.joining(", ", "Commands: ", ".")));
        }
        options(spec);
        prose(spec.usageMessage().footer());
        subcommands.stream()
                // In kv, "local" only starts LocalMain, which has its own section.
                .filter(each -> !each.getCommandName().equals("local"))
                .forEach(each -> command(each, level + 1));
    }

    private void options(CommandSpec spec) {
        List<Argument> own = new ArrayList<>(arguments(spec));
        List<Group> accepted = groups.stream()
                .filter(group -> own.containsAll(group.options()))
                .toList();
        accepted.forEach(group -> own.removeAll(group.options()));
        page.list(own.stream().map(argument -> argument.label() + ": " + argument.description()));
        if (!accepted.isEmpty()) {
            page.paragraph(link(COMMON_OPTIONS, COMMON_OPTIONS)
                    + accepted.stream().map(Group::name).collect(Collectors.joining(", ", ": ", ".")));
        }
    }

    /** Appends a section of the help. Its indented lines are examples. */
    private void prose(String[] lines) {
        Matcher block = BLOCK.matcher(text(lines));
        while (block.find()) {
            if (block.group().startsWith(" ")) {
                page.codeBlock("text", block.group().stripTrailing().stripIndent());
            } else {
                page.paragraph(escape(block.group()));
            }
        }
    }

    /** Reads the arguments with interpolation disabled, so that environment variables do not reach the page. */
    private static List<Argument> arguments(CommandSpec spec) {
        List<ArgSpec> arguments = new ArrayList<>(spec.positionalParameters());
        spec.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp())
                .sorted(Comparator.comparing(OptionSpec::longestName))
                .forEach(arguments::add);
        spec.interpolateVariables(false);
        List<Argument> visible = arguments.stream()
                .filter(argument -> !argument.hidden())
                .map(argument -> new Argument(
                        argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel(),
                        code(label(argument)),
                        description(argument)))
                .toList();
        spec.interpolateVariables(true);
        return visible;
    }

    private static String label(ArgSpec argument) {
        boolean optional = argument.arity().min() == 0;
        if (!(argument instanceof OptionSpec option)) {
            String label = argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
            return optional ? "[" + label + "]" : label;
        }
        String names = String.join(", ", option.names());
        if (option.negatable()) {
            return names.replace("--", "--[no-]");
        }
        if (option.arity().max() == 0) {
            return names;
        }
        return names + (optional ? "[=" + option.paramLabel() + "]" : "=" + option.paramLabel());
    }

    /** Returns the help text, followed by the declared default if the text does not state one. */
    private static String description(ArgSpec argument) {
        String declared = Objects.requireNonNullElse(argument.defaultValue(), "");
        Object defaultValue = argument.defaultValue() == null ? argument.initialValue() : declared;
        Iterable<String> candidates = argument.completionCandidates();
        String description = String.join(" ", argument.description())
                .replace("${DEFAULT-VALUE}", String.valueOf(defaultValue))
                .replace("${COMPLETION-CANDIDATES}", candidates == null ? "" : String.join(", ", candidates));
        if (!declared.isEmpty() && !description.toLowerCase(Locale.ROOT).contains("default:")) {
            description += " Default: " + declared + ".";
        }
        return escape(ENV_DEFAULT.matcher(description).replaceAll("\\$$1, otherwise $2"));
    }

    /** Joins the lines of a usage section, which are format strings. */
    private static String text(String[] lines) {
        return Arrays.stream(lines)
                .map(line -> line.replace("%n", "\n").replace("%%", "%"))
                .collect(Collectors.joining("\n"))
                .strip();
    }

    private static String help(Path script) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("bash", script.toString(), "--help")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String help = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(script + " --help exited with code " + process.exitValue());
        }
        return help;
    }
}
