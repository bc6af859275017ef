package io.kvcluster.client.cli;

import io.kvcluster.client.cli.common.ConnectionOptions;
import io.kvcluster.client.cli.kubernetes.KubernetesOptions;
import io.kvcluster.client.cli.kubernetes.Names;
import io.kvcluster.client.cli.kubernetes.PodRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * Runs a command for {@code kubectl kv}, which calls {@code kv VERB --kubectl-plugin ARGUMENT...}. The first positional argument
 * names the KvCluster. The options of kubectl hide those of the command, such as {@code --context} of a put.
 */
final class PluginArguments {
    private static final String MARKER = "--kubectl-plugin";
    /** These commands address single members, or must work without a ready pod. */
    private static final Set<String> NEED_EVERY_POD = Set.of("status", "ring", "repair", "undo", "export", "verify");

    private static final Set<String> ADDRESS_OPTIONS = Set.of("--server", "--forward");

    private PluginArguments() {}

    static boolean arePresent(String[] args) {
        return args.length > 1 && args[1].equals(MARKER);
    }

    /** Gives the command its route to the cluster, and returns the remaining arguments. */
    static String[] apply(CommandLine command, String[] args) {
        String verb = args[0];
        command.getCommandSpec()
                .usageMessage()
                .synopsisHeading("With kubectl kv, the cluster's name comes first: kubectl kv " + verb
                        + " CLUSTER [-n NAMESPACE] ...%nUsage: ");
        KubernetesOptions kubernetes = new KubernetesOptions();
        CommandLine kubectl = new CommandLine(kubernetes).setExpandAtFiles(false);
        List<String> ofKubectl = new ArrayList<>();
        List<String> ofCommand = new ArrayList<>(List.of(verb));
        List<String> positionals = new ArrayList<>();
        boolean help = false;
        boolean optionsEnded = false;
        for (int i = 2; i < args.length; i++) {
            String argument = args[i];
            if (optionsEnded || !argument.startsWith("-") || argument.equals("-")) {
                if (!positionals.isEmpty()) {
                    ofCommand.add(argument);
                }
                positionals.add(argument);
                // CLUSTER and NAME are followed by a command, which has options of its own.
                optionsEnded |= verb.equals("lock") && positionals.size() == 3;
                continue;
            }
            optionsEnded = argument.equals("--");
            String name = argument.startsWith("--") ? argument.split("=", 2)[0] : argument.substring(0, 2);
            OptionSpec option = kubectl.getCommandSpec().optionsMap().get(name);
            List<String> target = option != null ? ofKubectl : ofCommand;
            option = option != null
                    ? option
                    : command.getCommandSpec().optionsMap().get(name);
            target.add(argument);
            if (option == null) {
                continue;
            }
            if (ADDRESS_OPTIONS.contains(option.longestName())) {
                throw new ParameterException(
                        command, "kubectl kv has no option " + name + ", because it connects to the pods of CLUSTER");
            }
            help |= option.usageHelp() || option.versionHelp();
            if (argument.equals(name) && option.arity().min() > 0 && i + 1 < args.length) {
                target.add(args[++i]);
            }
        }
        if (!help) {
            try {
                kubectl.parseArgs(ofKubectl.toArray(String[]::new));
                route(command, kubernetes, positionals);
            } catch (ParameterException e) {
                throw new ParameterException(command, UsageErrors.describe(e), e);
            } catch (IllegalArgumentException e) {
                throw new ParameterException(command, e.getMessage(), e);
            }
        }
        return ofCommand.toArray(String[]::new);
    }

    private static void route(CommandLine command, KubernetesOptions kubernetes, List<String> positionals) {
        if (positionals.isEmpty()) {
            throw new IllegalArgumentException("CLUSTER is missing");
        }
        Names.checkCluster("CLUSTER", positionals.getFirst());
        CommandSpec connection =
                Objects.requireNonNull(command.getCommandSpec().mixins().get("connection"));
        ((ConnectionOptions) connection.userObject())
                .use(new PodRoute(
                        kubernetes,
                        positionals.getFirst(),
                        NEED_EVERY_POD.contains(command.getCommandName()),
                        warning -> command.getErr().println("kv: warning: " + warning)));
    }
}
