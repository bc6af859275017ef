package io.kvcluster.e2e.docs;

import static io.kvcluster.e2e.docs.Markdown.code;
import static io.kvcluster.e2e.docs.Markdown.escape;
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
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Generates the command-line reference from the picocli models and the help of the kubectl plugin. The output does not
 * depend on the terminal or on environment variables.
 */
final class CliReference {
    private static final int SYNOPSIS_WIDTH = 100;
    private static final Pattern ENV_DEFAULT = Pattern.compile("\\$\\{env:(\\w+):-([^}]*)}");

    private final Markdown page = new Markdown("Command-line reference", "the commands' help texts");

    private CliReference() {}

    static String generate(Path kubectlPlugin) throws IOException, InterruptedException, ReflectiveOperationException {
        CliReference reference = new CliReference();
        reference.page.paragraph(
                "This page covers [`kv`](#kv), [`kv local`](#kv-local) and [`kubectl kv`](#kubectl-kv). "
                        + "The tables omit the standard options `-h, --help` and `-V, --version`.");
        reference.command(kv(), 2);
        reference.command(new CommandLine(LocalMain.class), 2);
        reference.page.heading(2, code("kubectl kv"));
        reference.page.codeBlock(help(kubectlPlugin));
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

    private void command(CommandLine command, int level) {
        CommandSpec spec = command.getCommandSpec();
        UsageMessageSpec usage = spec.usageMessage().autoWidth(false).width(SYNOPSIS_WIDTH);
        List<CommandLine> subcommands = command.getSubcommands().values().stream()
                .filter(each -> !each.getCommandSpec().helpCommand()
                        && !each.getCommandSpec().usageMessage().hidden())
                .distinct()
                .toList();
        page.heading(level, code(spec.qualifiedName()));
        page.paragraph(escape(text(usage.description())));
        page.codeBlock(new Help(spec, Help.defaultColorScheme(Help.Ansi.OFF))
                .synopsis(0)
                .replace(System.lineSeparator(), "\n"));
        page.table(
                List.of("Command", "Description"),
                subcommands.stream().map(each -> summary(each.getCommandSpec())).toList());
        String footer = text(usage.footer());
        page.table(List.of("Argument or option", "Default", "Description"), arguments(spec));
        if (!footer.isEmpty()) {
            page.codeBlock(footer);
        }
        subcommands.forEach(each -> command(each, level + 1));
    }

    private static List<String> summary(CommandSpec spec) {
        String name = spec.qualifiedName();
        return List.of(
                "[" + code(name) + "](#" + MarkdownDocument.anchor(name) + ")",
                escape(text(spec.usageMessage().description()).split("(?<=\\.)\\s|:?\\n", 2)[0]));
    }

    /** Reads the arguments with interpolation disabled, so that environment variables do not reach the page. */
    private static List<List<String>> arguments(CommandSpec spec) {
        List<ArgSpec> arguments = new ArrayList<>(spec.positionalParameters());
        spec.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp())
                .sorted(Comparator.comparing(OptionSpec::longestName))
                .forEach(arguments::add);
        spec.interpolateVariables(false);
        List<List<String>> rows = arguments.stream()
                .filter(argument -> !argument.hidden())
                .map(argument -> List.of(code(label(argument)), defaultValue(argument), description(argument)))
                .toList();
        spec.interpolateVariables(true);
        return rows;
    }

    private static String label(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            return String.join(", ", option.names()) + (option.arity().max() == 0 ? "" : "=" + option.paramLabel());
        }
        return argument.paramLabel();
    }

    /** Returns the default as declared, so that {@code ${env:NAME:-fallback}} is not resolved in this environment. */
    private static String defaultValue(ArgSpec argument) {
        String declared = argument.defaultValue();
        return declared == null ? "" : ENV_DEFAULT.matcher(code(declared)).replaceAll("\\$$1`, otherwise `$2");
    }

    private static String description(ArgSpec argument) {
        Object defaultValue = argument.defaultValue() == null ? argument.initialValue() : argument.defaultValue();
        Iterable<String> candidates = argument.completionCandidates();
        String description = String.join(" ", argument.description())
                .replace("${DEFAULT-VALUE}", String.valueOf(defaultValue))
                .replace("${COMPLETION-CANDIDATES}", candidates == null ? "" : String.join(", ", candidates));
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
