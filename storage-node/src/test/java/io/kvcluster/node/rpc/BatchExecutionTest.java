package io.kvcluster.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.kvcluster.node.command.Command;
import io.kvcluster.node.command.Key;
import io.kvcluster.node.command.Limits;
import io.kvcluster.node.command.Outcome;
import io.kvcluster.node.command.Reason;
import io.kvcluster.node.command.RequestContexts;
import io.kvcluster.node.seams.memory.TestMemory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

class BatchExecutionTest {
    private final AtomicReference<List<Outcome>> result = new AtomicReference<>();

    @Test
    void outcomesFollowCommandOrderRegardlessOfCompletionOrder() {
        List<Runnable> answers = new ArrayList<>();
        BatchExecution.start(
                (command, done) -> answers.add(() -> done.accept(outcomeOf(command))),
                gets(5),
                TestMemory.account().newLease(),
                result::set);
        assertThat(answers).hasSize(5);
        answers.reversed().forEach(Runnable::run);
        assertThat(versions()).containsExactly(0L, 1L, 2L, 3L, 4L);
    }

    @Test
    void theOperationsOfOneKeyRunInOrder() {
        List<Command> commands = gets(2);
        commands.addAll(gets(1));
        List<Runnable> answers = new ArrayList<>();
        BatchExecution.start(
                (command, done) -> answers.add(() -> done.accept(outcomeOf(command))),
                commands,
                TestMemory.account().newLease(),
                result::set);
        answers.get(1).run();
        assertThat(answers).hasSize(2);

        answers.get(0).run();
        answers.get(2).run();
        assertThat(versions()).containsExactly(0L, 1L, 0L);
    }

    @Test
    void noOperationFollowsAnUnknownOutcomeOfItsKey() {
        List<Command> commands = gets(2);
        commands.addAll(gets(2));
        commands.addAll(gets(1));
        BatchExecution.start(
                (command, done) -> done.accept(
                        command.key().equals(Key.of("0"))
                                ? new Outcome.Unknown(Reason.TIMEOUT, "timeout")
                                : outcomeOf(command)),
                commands,
                TestMemory.account().newLease(),
                result::set);

        assertThat(result.get())
                .extracting(outcome -> outcome.getClass().getSimpleName())
                .containsExactly("Unknown", "Applied", "NotApplied", "Applied", "NotApplied");
    }

    @Test
    void atMostOneWindowOfCommandsIsInFlight() {
        Queue<Runnable> answers = new ArrayDeque<>();
        AtomicInteger started = new AtomicInteger();
        BatchExecution.start(
                (command, done) -> {
                    started.incrementAndGet();
                    answers.add(() -> done.accept(outcomeOf(command)));
                },
                gets(200),
                TestMemory.account().newLease(),
                result::set);
        assertThat(started).hasValue(RpcLimits.BATCH_WINDOW);
        for (int i = 1; i <= 200; i++) {
            answers.remove().run();
            assertThat(started).hasValue(Math.min(200, RpcLimits.BATCH_WINDOW + i));
        }
        assertThat(versions()).hasSize(200).isSorted();
    }

    @Test
    void synchronousCompletionsDoNotGrowTheStack() {
        BatchExecution.start(
                (command, done) -> done.accept(outcomeOf(command)),
                gets(100_000),
                TestMemory.account().newLease(),
                result::set);
        assertThat(versions()).hasSize(100_000).isSorted();
    }

    @RepeatedTest(20)
    void commandsMayCompleteConcurrently() {
        try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
            AtomicInteger times = new AtomicInteger();
            Consumer<List<Outcome>> once = outcomes -> {
                times.incrementAndGet();
                result.set(outcomes);
            };
            BatchExecution.start(
                    (command, done) -> threads.execute(() -> done.accept(outcomeOf(command))),
                    gets(1_000),
                    TestMemory.account().newLease(),
                    once);
            await().until(() -> result.get() != null);
            assertThat(versions()).hasSize(1_000).isSorted();
            assertThat(times).hasValue(1);
        }
    }

    @Test
    void theTotalSizeOfReadResultsIsBounded() {
        AtomicInteger asked = new AtomicInteger();
        var value = new Outcome.Version(1, new byte[Limits.VALUE_BYTES], false);
        BatchExecution.start(
                (command, done) -> {
                    asked.incrementAndGet();
                    done.accept(new Outcome.Read(List.of(value), new byte[0], MapHandler.SERVING_INFO));
                },
                gets(Limits.BATCH_OPERATIONS),
                TestMemory.account().newLease(),
                result::set);
        assertThat(result.get().subList(0, 4)).allMatch(Outcome.Read.class::isInstance);
        assertThat(result.get().subList(4, 1_000))
                .allMatch(outcome -> outcome instanceof Outcome.NotApplied refused
                        && refused.reason() == Reason.BATCH_TOO_LARGE
                        && refused.message().contains("4194304"));
        assertThat(asked).as("reads beyond the size limit are not executed").hasValue(5);
    }

    @Test
    void anEmptyBatchThrows() {
        assertThatThrownBy(() -> BatchExecution.start(
                        (_, _) -> {}, List.of(), TestMemory.account().newLease(), result::set))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private List<Long> versions() {
        return result.get().stream()
                .map(outcome -> ((Outcome.Applied) outcome).version())
                .toList();
    }

    private static Outcome outcomeOf(Command command) {
        return new Outcome.Applied(Long.parseLong(command.key().toString()), new byte[0], MapHandler.SERVING_INFO);
    }

    private static List<Command> gets(int count) {
        List<Command> commands = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            commands.add(new Command.Get(Key.of(Integer.toString(i)), RequestContexts.of(null, 0)));
        }
        return commands;
    }
}
