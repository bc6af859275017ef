package io.kvcluster.local.cli;

import io.kvcluster.local.kubelet.ProcessTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The {@code --dir} option. The state directory identifies the local cluster. */
final class StateDirectory {
    private static final String UP = "local/up";

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = ".kvlocal",
            description = "State directory for objects, volumes, logs and the kubeconfig (default: ${DEFAULT-VALUE}).")
    private Path dir = Path.of(".kvlocal");

    Path path() {
        return dir.toAbsolutePath().normalize();
    }

    /** Returns the option that selects this directory in another command, with a leading space. Empty for the default. */
    String option() {
        return dir.equals(Path.of(".kvlocal")) ? "" : " --dir " + ShellWord.quote(dir.toString());
    }

    Path kubeconfig() {
        return path().resolve("kubeconfig");
    }

    /** Returns the process table of the cluster's pods. */
    ProcessTable podProcesses() {
        return new ProcessTable(path().resolve("processes"));
    }

    void markUp() throws IOException {
        new ProcessTable(path().resolve("run")).record(UP, ProcessHandle.current());
    }

    void markDown() {
        new ProcessTable(path().resolve("run")).remove(UP);
    }

    /** Returns the {@code kv local up} process, if it is running. */
    Optional<ProcessHandle> runningProcess() throws IOException {
        return new ProcessTable(path().resolve("run")).find(UP);
    }
}
