package io.kvcluster.client.cli.link;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv promote}. */
@Command(
        name = "promote",
        mixinStandardHelpOptions = true,
        description = {
            "Turn the secondary of a link into an ordinary, writable cluster.",
            "Without --confirm, the command shows the replication lag and changes nothing. With it, the command removes spec.link and waits until the cluster accepts writes. On Kubernetes, the command runs kubectl.",
            "The primary first becomes read-only and delivers its last writes, so no acknowledged write is lost. If it is unreachable, stop it or its clients, and add --lose-undelivered-writes.",
            "A promotion cannot be undone. It continues if this command is interrupted, and the command can be repeated. The exit code is 1 if the promotion is refused or does not complete within --limit."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class PromoteCommand implements Callable<Integer> {
    @Mixin
    private LinkRemoval removal;

    @Override
    public Integer call() throws IOException, InterruptedException {
        return removal.run(Side.SECONDARY);
    }
}
