package io.kvcluster.local.cli;

import java.io.PrintWriter;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code kv local status}. */
@Command(
        name = "status",
        mixinStandardHelpOptions = true,
        description =
                "List the KvClusters, their ports and the pods of the local cluster, and print the URL of its console.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class StatusCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private StateDirectory folder = new StateDirectory();

    @Override
    public Integer call() throws Exception {
        PrintWriter out = spec.commandLine().getOut();
        try (ApiReader api = new ApiReader(folder)) {
            out.println(TextTable.of(api.table("/apis/kvcluster.io/v1beta1/kvclusters")));
            PortList.print(folder, out);
            out.print(TextTable.of(api.table("/api/v1/pods")));
        }
        out.println();
        ConsolePort.print(folder, out);
        out.println("export KUBECONFIG=" + ShellWord.quote(folder.kubeconfig()));
        return 0;
    }
}
