package io.kvcluster.local.cli;

import io.kvcluster.local.LocalException;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code kv local down}. */
@Command(name = "down", mixinStandardHelpOptions = true, description = "Stop the local cluster and keep its data.")
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class DownCommand implements Callable<Integer> {
    private static final int STOP_TIMEOUT_SECONDS = 60;

    @Spec
    private CommandSpec spec;

    @Mixin
    private StateDirectory folder = new StateDirectory();

    @Override
    public Integer call() throws Exception {
        Optional<ProcessHandle> running = folder.runningProcess();
        if (running.isEmpty()) {
            spec.commandLine().getOut().println("no local cluster is running in " + folder.path());
            return 0;
        }
        running.get().destroy();
        try {
            running.get().onExit().get(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new LocalException(
                    "the local cluster (process " + running.get().pid() + ") did not stop within "
                            + STOP_TIMEOUT_SECONDS + " s; see " + folder.path().resolve("local.log"),
                    e);
        }
        spec.commandLine().getOut().println("Stopped. Data is kept in " + folder.path());
        return 0;
    }
}
