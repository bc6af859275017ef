package io.kvcluster.client.cli.link;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv unlink}. */
@Command(
        name = "unlink",
        mixinStandardHelpOptions = true,
        description = {
            "Remove the link of a primary whose secondary is lost or was promoted.",
            "Without --confirm, the command shows the state of the link and changes nothing. With it, the command removes spec.link and waits until the nodes have stopped replicating. The cluster then resumes tombstone collection. On Kubernetes, the command runs kubectl.",
            "With multi-writer prefixes, the secondary first becomes read-only and delivers its last writes. If it is unreachable, add --lose-undelivered-writes.",
            "This cannot be undone: a new link needs a new secondary. The command can be repeated. The exit code is 1 if the removal is refused or does not complete within --limit."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields
public final class UnlinkCommand implements Callable<Integer> {
    @Mixin
    private LinkRemoval removal;

    @Override
    public Integer call() throws IOException, InterruptedException {
        return removal.run(Side.PRIMARY);
    }
}
