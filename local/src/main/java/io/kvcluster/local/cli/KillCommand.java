package io.kvcluster.local.cli;

import io.kvcluster.local.LocalException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kv local kill NODE}. */
@Command(
        name = "kill",
        mixinStandardHelpOptions = true,
        description =
                "Simulate a crash by killing a node with SIGKILL. The node restarts automatically and keeps its data.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class KillCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private StateDirectory folder = new StateDirectory();

    @Option(
            names = {"-n", "--namespace"},
            defaultValue = "default",
            description = "Namespace of the pod (default: ${DEFAULT-VALUE}).")
    private String namespace;

    @Parameters(paramLabel = "NODE", description = "Pod name, as shown by \"kv local status\".")
    private String node;

    @Override
    public Integer call() throws Exception {
        ProcessHandle process = folder.podProcesses()
                .find(namespace + "/" + node)
                .orElseThrow(() -> new LocalException("pod \"" + node + "\" is not running in namespace \"" + namespace
                        + "\". List the pods with \"kv local status\"."));
        process.destroyForcibly();
        spec.commandLine().getOut().println("Killed process " + process.pid() + " of pod " + node);
        return 0;
    }
}
