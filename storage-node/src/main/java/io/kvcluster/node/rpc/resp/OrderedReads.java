package io.kvcluster.node.rpc.resp;

import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.TxnEvaluator;
import io.kvcluster.node.redis.Invocation;
import io.kvcluster.node.seams.memory.MemoryLease;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs consecutive reads of one key each in two concurrent passes, with the result of running them in order (ADR 58). The
 * first command takes effect in the first pass, and those whose keys are equal in both passes take effect between the passes.
 * Any other command takes effect in the second pass, and therefore ends the run.
 *
 * <p><b>Must</b>: the second pass starts only after the first has ended.
 */
final class OrderedReads {
    /** Limits the replies that it holds, and the time to compute them. */
    private static final int MAX_VALUE_BYTES = 4 << 20;

    /** The commands on one key. */
    private static final class Group {
        final Key key;
        final List<Integer> positions = new ArrayList<>(1);

        /** Null unless the first pass has read the key. */
        @Nullable Long fingerprint;

        Group(Key key) {
            this.key = key;
        }
    }

    private final RespServices services;
    private final Submitter submitter;
    private final Client client;
    private final List<Invocation> calls;
    private final Map<Key, Group> groups = new LinkedHashMap<>();
    private final @Nullable Response[] replies;
    private final MemoryLease memory;
    private long valueBytes;

    /** The commands from this position on get no reply. */
    private int end;

    OrderedReads(RespServices services, Submitter submitter, Client client, List<Invocation> calls) {
        this.services = services;
        this.submitter = submitter;
        this.client = client;
        this.calls = calls;
        this.replies = new Response[calls.size()];
        this.memory = services.admission().newLease();
        this.end = calls.size();
        for (int i = 0; i < calls.size(); i++) {
            groups.computeIfAbsent(calls.get(i).key(), Group::new).positions.add(i);
        }
    }

    /** @param done receives the replies of the first commands, and at least one. The others must run again. */
    void start(Consumer<List<Response>> done) {
        List<Group> first = groups.values().stream()
                .filter(group -> group.positions.getFirst() < calls.size() - 1)
                .toList();
        pass(first, this::onFirstRead, () -> {
            List<Group> second = groups.values().stream()
                    .filter(group -> firstWaiting(group) < end)
                    .toList();
            pass(second, this::onSecondRead, () -> {
                memory.close();
                done.accept(IntStream.range(0, end)
                        .mapToObj(position -> Objects.requireNonNull(replies[position]))
                        .toList());
            });
        });
    }

    private void pass(List<Group> wanted, BiConsumer<Group, Outcome.Read> onRead, Runnable then) {
        long deadlineNanos = services.newDeadline();
        Parallel.run(
                wanted.size(),
                Parallel.WIDE,
                (i, ended) -> submitter.read(client, wanted.get(i).key, deadlineNanos, outcome -> {
                    if (outcome instanceof Outcome.Read read) {
                        onRead.accept(wanted.get(i), read);
                    } else {
                        onFailure(wanted.get(i), Errors.encode(outcome));
                    }
                    ended.accept(null);
                }),
                _ -> then.run());
    }

    /** The position of the group's first command without a reply, or else {@link #end}. */
    private int firstWaiting(Group group) {
        for (int position : group.positions) {
            if (replies[position] == null) {
                return position;
            }
        }
        return end;
    }

    private void endAfter(int position) {
        end = Math.min(end, position + 1);
    }

    private void onFailure(Group group, Response error) {
        if (error.stopsLaterCommands()) {
            endAfter(firstWaiting(group));
        }
        for (int position : group.positions) {
            replies[position] = Objects.requireNonNullElse(replies[position], error);
        }
    }

    private void onFirstRead(Group group, Outcome.Read read) {
        group.fingerprint = Snapshot.fingerprint(read);
        if (group.positions.getFirst() == 0) {
            evaluate(0, Snapshot.valueOf(read));
        }
    }

    private void onSecondRead(Group group, Outcome.Read read) {
        if (group.fingerprint == null || group.fingerprint != Snapshot.fingerprint(read)) {
            endAfter(firstWaiting(group));
        }
        TxnEvaluator.Value live = Snapshot.valueOf(read);
        for (int position : group.positions) {
            if (position < end && replies[position] == null) {
                evaluate(position, live);
            }
        }
    }

    /** Ends the run before a reply that does not fit, unless it is the first. */
    private void evaluate(int position, TxnEvaluator.@Nullable Value live) {
        Invocation call = calls.get(position);
        Response reply = Programs.evaluateRead(
                client,
                call,
                live == null ? Map.of() : Map.of(call.key(), live),
                services.cluster().nowMillis());
        valueBytes += live == null ? 0 : live.bytes().length;
        boolean fits = valueBytes <= MAX_VALUE_BYTES && memory.tryExtend(ReplyQueue.cost(reply.bytes()));
        if (fits || position == 0) {
            replies[position] = reply;
        }
        if (!fits) {
            endAfter(Math.max(0, position - 1));
        }
    }
}
