package io.kvcluster.client.cli.link;

import com.fasterxml.jackson.databind.JsonNode;
import io.kvcluster.client.cli.common.ExitCode;
import io.kvcluster.client.cli.common.Output;
import io.kvcluster.client.cli.kubernetes.KubernetesApi;
import io.kvcluster.client.cli.kubernetes.KubernetesOptions;
import io.kvcluster.client.cli.kubernetes.Names;
import io.kvcluster.client.cli.kubernetes.ObjectKind;
import io.kvcluster.client.cli.kubernetes.WaitOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options and steps that {@code kv promote} and {@code kv unlink} share. */
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class LinkRemoval {
    private static final String ACCEPT_LOSS = "--lose-undelivered-writes";

    @Parameters(
            arity = "0..1",
            paramLabel = "CLUSTER",
            description = "The KvCluster. Optional if the namespace has exactly one.")
    private @Nullable String name;

    @Option(
            names = "--confirm",
            arity = "0..1",
            fallbackValue = "",
            paramLabel = "LINK-ID",
            preprocessor = AttachedValue.class,
            description = "Remove the link. With --confirm=LINK-ID, only if it is the link with this ID.")
    private @Nullable String confirmation;

    @Option(
            names = ACCEPT_LOSS,
            description =
                    "With --confirm: if the other cluster cannot be drained within 30 seconds, accept the loss of the writes that it has acknowledged and not delivered.")
    private boolean acceptLoss;

    @Mixin
    private WaitOptions waiting;

    @Mixin
    private KubernetesOptions kubernetes;

    @Mixin
    private Output output;

    /** Keeps {@code --confirm west} from taking the cluster's name as the link ID. */
    static final class AttachedValue implements IParameterPreprocessor {
        @Override
        @SuppressWarnings("JdkObsolete") // picocli's interface uses Stack
        public boolean preprocess(Stack<String> args, CommandSpec command, ArgSpec option, Map<String, Object> info) {
            if (!"=".equals(info.get("separator"))) {
                args.push("");
            }
            return false;
        }
    }

    /** Returns the exit code. */
    int run(Side side) throws IOException, InterruptedException {
        Names.checkCluster("CLUSTER", name);
        KubernetesApi api = kubernetes.open();
        LinkedCluster cluster = new LinkedCluster(api.cluster(name));
        boolean removed = !cluster.requestsLink() && !cluster.hasLink();
        if (removed && cluster.confirmedId().isEmpty()) {
            throw new IOException(
                    "KvCluster " + cluster.name() + " has no link, so there is nothing to " + side.command());
        }
        checkConfirmation(removed ? cluster.confirmedId() : cluster.linkId(), cluster);
        if (removed) {
            output.hint("The link " + cluster.confirmedId() + " of " + cluster.name() + " was already removed.");
            return await(api, cluster, cluster.object(), side);
        }
        checkRemovable(cluster, side);
        if (output.isHumanReadable()) {
            describe(cluster, side, output.out());
        }
        if (confirmation == null) {
            output.result(cluster.json().put("confirmed", false), out -> {
                out.println();
                out.println("Nothing was changed. To " + side.command() + " " + cluster.name()
                        + ", repeat the command with --confirm"
                        + (cluster.linkId().isEmpty() ? "" : "=" + cluster.linkId())
                        + (cluster.cannotDrain() ? " " + ACCEPT_LOSS : ""));
            });
            return ExitCode.OK;
        }
        if (cluster.cannotDrain() && !acceptLoss) {
            throw new IOException("nothing was changed, because the link of " + cluster.name() + " is "
                    + cluster.state() + ", so " + cluster.remote() + " cannot be drained. " + loss(cluster, side)
                    + " Repeat the command when the link works again, or accept the loss with " + ACCEPT_LOSS + ".");
        }
        return await(
                api, cluster, api.patch(ObjectKind.CLUSTER, cluster.name(), cluster.removalPatch(acceptLoss)), side);
    }

    private void checkConfirmation(String linkId, LinkedCluster cluster) throws IOException {
        if (confirmation != null && !confirmation.isEmpty() && !confirmation.equals(linkId)) {
            throw new IOException("--confirm is " + confirmation + ", but the link of " + cluster.name()
                    + (linkId.isEmpty() ? " has no ID yet" : " is " + linkId) + "; nothing was changed");
        }
    }

    private void checkRemovable(LinkedCluster cluster, Side side) throws IOException {
        String subject = "KvCluster " + cluster.name();
        if (!cluster.is(side)) {
            throw new IOException(subject + " is the " + side.other().noun() + " of its link. Run kv " + side.command()
                    + " on the " + side.noun() + ", or remove the link of " + cluster.name() + " with kv "
                    + side.other().command() + ".");
        }
        for (String field : List.of("paused", "stopped")) {
            if (cluster.isSet(field)) {
                throw new IOException(subject + " has spec." + field
                        + ": true, so its link cannot be removed. Set the field to false first.");
            }
        }
        if (side == Side.SECONDARY && cluster.isLoading()) {
            throw new IOException(
                    subject + " cannot be promoted, because its initial copy is incomplete (" + cluster.copyProgress()
                            + "). Wait for the copy. If the primary is lost, delete this cluster and restore a backup.");
        }
    }

    private void describe(LinkedCluster cluster, Side side, PrintWriter out) {
        out.printf("%s/%s is the %s of %s%n", cluster.namespace(), cluster.name(), side.noun(), cluster.remote());
        out.println("  link   " + (cluster.linkId().isEmpty() ? "not created yet" : cluster.linkId()));
        out.println("  state  " + cluster.state() + ": " + cluster.stateMessage());
        out.println("  lag    " + cluster.lag());
        out.println("The state and the lag are the operator's last report, so make sure that the operator is running.");
        if (cluster.cannotDrain()) {
            out.println("WARNING: " + cluster.remote() + " cannot be drained. " + loss(cluster, side));
        } else if (cluster.receivesWrites()) {
            out.println(cluster.remote()
                    + " first becomes read-only and delivers its last writes, so no acknowledged write is lost.");
            if (acceptLoss) {
                out.println("WARNING: the link is removed after 30s even without them. " + loss(cluster, side));
            }
        }
        if (side == Side.PRIMARY) {
            out.println("The secondary receives no further writes, and synchronous writes fail. " + cluster.name()
                    + " keeps its data.");
        }
        out.println("This cannot be undone: a new link needs a new, empty secondary.");
        out.flush();
    }

    /** Names the data that a removal without a drain loses. */
    private static String loss(LinkedCluster cluster, Side side) {
        if (side == Side.PRIMARY) {
            return "Its asynchronous multi-writer writes that have not arrived are lost.";
        }
        if (cluster.state().equals("Recopying")) {
            return cluster.name()
                    + " has lost data. A promotion loses every key that was not copied again, and can bring back deleted ones.";
        }
        if (!cluster.hasLag()) {
            return cluster.name()
                    + " may have lost data, including acknowledged synchronous writes. Check its Available condition first.";
        }
        return "Its asynchronous writes that have not arrived are lost, which can split transactions, and so are those that it accepts from now on."
                + " Acknowledged synchronous writes are not. The receipts of idempotency keys are lost too, so a repeated request can apply twice.";
    }

    private int await(KubernetesApi api, LinkedCluster before, JsonNode patched, Side side)
            throws IOException, InterruptedException {
        Predicate<LinkedCluster> finished =
                cluster -> cluster.isUnlinked() && (side == Side.PRIMARY || cluster.isAvailable());
        Predicate<LinkedCluster> held = cluster -> !acceptLoss && cluster.awaitsAcceptedLoss();
        LinkedCluster last = new LinkedCluster(waiting.follow(
                api,
                patched,
                each -> finished.or(held).test(new LinkedCluster(each)),
                each -> new LinkedCluster(each).progress(),
                output.err()));
        boolean complete = finished.test(last);
        output.result(before.json().put("confirmed", true).put("complete", complete), out -> {
            if (complete) {
                out.println(last.name() + " has no link and "
                        + (last.isSet("readOnly") ? "stays read-only until spec.readOnly is false" : "accepts writes"));
            }
        });
        if (complete) {
            return ExitCode.OK;
        }
        if (waiting.waits() && held.test(last)) {
            output.error("the removal of the link is held: " + last.progress());
            output.hint("To accept the loss, repeat the command with " + ACCEPT_LOSS + ".");
            return ExitCode.FAILED;
        }
        if (waiting.waits()) {
            output.error("the removal of the link did not complete within " + waiting.limitText()
                    + ", and continues in the background: " + last.progress());
        }
        output.hint(
                "To wait for it, repeat the command, or see: kubectl describe kvc " + last.name() + kubernetes.hint());
        return waiting.waits() ? ExitCode.FAILED : ExitCode.OK;
    }
}
